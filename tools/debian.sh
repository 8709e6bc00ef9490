#!/bin/sh
# Installs those of Debian's packages that are missing: tools/debian.sh PACKAGE…. It starts no service.
missing=$(for name; do dpkg -s "$name" 2>/dev/null | grep -q 'ok installed' || echo "$name"; done)
[ -n "$missing" ] || exit 0
if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
  echo 'root and apt-get are needed to install' $missing >&2
  exit 1
fi

# A package asks this program whether it may start its service. A policy of the machine stays.
policy=/usr/sbin/policy-rc.d
if [ ! -e $policy ]; then
  trap 'rm -f $policy' EXIT
  trap 'exit 1' HUP INT TERM
  printf '#!/bin/sh\nexit 101\n' >$policy && chmod +x $policy
fi

export DEBIAN_FRONTEND=noninteractive
get='timeout 300 apt-get install -y --no-install-recommends -o DPkg::Lock::Timeout=60'
$get $missing </dev/null || { timeout 180 apt-get update && $get $missing </dev/null; }
