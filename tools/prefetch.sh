#!/bin/sh
# Downloads the Go modules of the test servers while npm installs the packages. The build starts later,
# because it needs Node 24 from npm. Errors are not printed here: the build reports them.
cd "$(dirname "$0")" || exit 0
command -v go >/dev/null 2>&1 || exit 0
cache="${XDG_CACHE_HOME:-$HOME/.cache}/sluice/tools"
for tool in kube-apiserver etcd nats-server helm; do
  ls "$cache/$tool"-v*/"$tool" >/dev/null 2>&1 && continue
  echo "fetching the Go modules of $tool" >&2
  (cd "$tool" && go list -deps tool >/dev/null 2>&1) &
done
wait
