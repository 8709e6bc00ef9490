#!/bin/sh
# Builds the image: tools/image.sh TAG [OPTION…]. BUILDER is docker or podman, and NODE_IMAGE replaces the
# base image. npm's settings on this machine (a registry, a login) are used but not stored in the image.
# PLATFORMS='linux-x64 linux-arm64' gives one tag for both; without it, the image is for this machine.
set -eu
tag=$1
shift
[ -z "${NODE_IMAGE:-}" ] || set -- --build-arg "NODE_IMAGE=$NODE_IMAGE" "$@"
[ ! -e "$HOME/.npmrc" ] || set -- --secret "id=npmrc,src=$HOME/.npmrc" "$@"
builder=${BUILDER:-docker}
platforms=''
for name in $(echo "${PLATFORMS:-}" | tr , ' '); do
  case $name in
    linux-x64) platforms=$platforms,linux/amd64 ;;
    linux-arm64) platforms=$platforms,linux/arm64 ;;
    *) echo "unknown platform \"$name\" of the image; use linux-x64 or linux-arm64" >&2 && exit 64 ;;
  esac
done
[ -z "$platforms" ] || set -- --platform "${platforms#,}" "$@"
naming=--tag
case ${builder##*/} in podman*)
  # podman 4.3 does not set this for FROM.
  [ -z "$platforms" ] || set -- --build-arg "BUILDPLATFORM=linux/$("$builder" info --format '{{.Host.Arch}}')" "$@"
  # podman adds to a list that has this name, and cannot replace an image by a list.
  if "$builder" manifest exists "$tag" 2>/dev/null; then "$builder" manifest rm "$tag" >/dev/null; fi
  case $platforms in ,*,*)
    naming=--manifest
    if "$builder" image exists "$tag"; then "$builder" untag "$tag" "$tag"; fi
    ;;
  esac
  ;;
esac
exec "$builder" build "$naming" "$tag" "$@" "$(dirname "$0")/.."
