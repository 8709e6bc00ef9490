# One image for all components and the command line: Node and the bundled programs, without a package
# manager. `make image` builds it, with NODE_IMAGE=… from a mirror of this base image.
ARG NODE_IMAGE=node:26.15.1-bookworm-slim

# It is first, because podman 4.3 keeps the platform of an earlier stage.
FROM ${NODE_IMAGE} AS base

# Commands run only on the platform of the builder, so another architecture needs no emulation.
FROM --platform=$BUILDPLATFORM ${NODE_IMAGE} AS build
WORKDIR /build
COPY package.json package-lock.json .npmrc ./
COPY tools/node/package.json tools/node/
RUN --mount=type=secret,id=npmrc \
  NPM_CONFIG_USERCONFIG=/run/secrets/npmrc npm ci --ignore-scripts
COPY . ./
# A mirror's base image may lack the licence of Node. npm has installed the same version.
RUN sh proto/generate.sh && sh tools/page.sh && \
  NODE_LICENCE=$(echo node_modules/node-linux-*/LICENSE) sh tools/bundle.sh dist

FROM --platform=$BUILDPLATFORM ${NODE_IMAGE} AS runtime
ARG TARGETARCH
COPY --from=base / /image/
WORKDIR /image
# A mirror may have only one architecture, and builders then use it for all. Byte 18 of a program names it.
RUN case "$TARGETARCH$(od -An -tu1 -j18 -N1 usr/local/bin/node | tr -d ' ')" in amd64183 | arm6462) \
  echo "NODE_IMAGE has no image for $TARGETARCH" >&2; exit 1 ;; esac
# var/lib/dpkg/status stays, because vulnerability scanners read it.
RUN rm -rf usr/local/lib/node_modules usr/local/include opt/yarn* usr/local/bin/npm \
  usr/local/bin/npx usr/local/bin/corepack usr/local/bin/yarn* usr/bin/apt* usr/bin/dpkg* \
  usr/lib/apt var/lib/apt var/cache/* etc/apt var/log/* tmp/*

# A single layer, so that removed files are not in the image.
FROM scratch
COPY --from=runtime /image/ /
COPY --from=build /build/dist /sluice
ENV NODE_ENV=production PATH=/usr/local/bin:/usr/bin:/bin
WORKDIR /sluice
USER 65532:65532
# Each Deployment has the command of its component.
CMD ["node", "/sluice/bin/sluice.mjs", "--help"]
