#!/bin/sh
# podman for tests, also inside a sandbox. crun rejects a machine with both versions of cgroups, so this
# hides the second one.
CONTAINERS_CONF=$(cd "$(dirname "$0")" && pwd)/containers.conf
crun --version >/dev/null 2>&1 || CONTAINERS_CONF=${CONTAINERS_CONF%.conf}-runc.conf
export CONTAINERS_CONF
exec unshare --mount sh -c 'umount /sys/fs/cgroup/unified 2>/dev/null; exec podman "$@"' podman "$@"
