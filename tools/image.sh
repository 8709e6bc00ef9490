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
folder=$(dirname "$0")/..
case ${builder##*/} in podman*)
  # podman adds to a list that has this name, and cannot replace a list by an image.
  if "$builder" manifest exists "$tag" 2>/dev/null; then "$builder" manifest rm "$tag" >/dev/null; fi
  # podman 4.3 does not set this for FROM.
  [ -z "$platforms" ] || set -- --build-arg "BUILDPLATFORM=linux/$("$builder" info --format '{{.Host.Arch}}')" "$@"
  case $platforms in ,*,*)
    if "$builder" image exists "$tag"; then "$builder" untag "$tag" "$tag"; fi
    # One after the other, so that the second finds the bundle in the cache.
    for platform in $(echo "$platforms" | tr , ' '); do
      "$builder" build --manifest "$tag" --platform "$platform" "$@" "$folder"
    done
    exit
    ;;
  esac
  ;;
esac
[ -z "$platforms" ] || set -- --platform "${platforms#,}" "$@"
exec "$builder" build --tag "$tag" "$@" "$folder"
