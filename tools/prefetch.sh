#!/bin/sh
# Downloads the Go modules of the servers that must be built, while npm installs the packages. The build
# starts later, because it needs the pinned Node from npm. Errors are not printed here: the build reports them.
command -v go >/dev/null 2>&1 || exit 0
cache="${XDG_CACHE_HOME:-$HOME/.cache}/sluice/tools"

# This follows findTools in dev/controlplane/tools.ts.
needs_build() {
  [ -n "$(printenv "TEST_ASSET_$(echo "$1" | tr a-z- A-Z_)")" ] && return 1
  [ -n "$KUBEBUILDER_ASSETS" ] && [ -x "$KUBEBUILDER_ASSETS/$1" ] && return 1
  ls "$cache/$1"-v*/"$1" >/dev/null 2>&1 && return 1
  [ "$PINNED" = 1 ] && return 0
  case $1 in
    kube-apiserver | helm) ! { command -v micromamba || ls "$cache"/conda-*/bin/"$1"; } >/dev/null 2>&1 ;;
  esac
}

builds=
for tool in kube-apiserver etcd nats-server helm; do
  needs_build "$tool" || continue
  echo "fetching the Go modules of $tool" >&2
  (cd "$(dirname "$0")/$tool" && go list -deps tool >/dev/null 2>&1) &
  builds=$tool
done
# Builds that run side by side would each compile the standard library. The flags are those of build.ts.
if [ -n "$builds" ]; then
  cd "$(dirname "$0")/$builds" && CGO_ENABLED=0 GOGC=${GOGC:-400} nice go build -gcflags=all=-dwarf=false -trimpath \
    net/http/pprof encoding/json regexp >/dev/null 2>&1
fi
wait
