# One image for all components and the command line: Node and the bundled programs, without a package
# manager. `make image` builds it, with NODE_IMAGE=… from a mirror of this base image.
ARG NODE_IMAGE=node:24.21.0-bookworm-slim

FROM ${NODE_IMAGE} AS build
WORKDIR /build
COPY package.json package-lock.json .npmrc ./
COPY tools/node/package.json tools/node/
RUN --mount=type=secret,id=npmrc \
  NPM_CONFIG_USERCONFIG=/run/secrets/npmrc npm ci --ignore-scripts
COPY . ./
RUN sh proto/generate.sh && sh tools/page.sh && sh tools/bundle.sh dist

FROM ${NODE_IMAGE} AS runtime
# /var/lib/dpkg/status stays, because vulnerability scanners read it.
RUN rm -rf /usr/local/lib/node_modules /usr/local/include /opt/yarn* /usr/local/bin/npm \
  /usr/local/bin/npx /usr/local/bin/corepack /usr/local/bin/yarn* /usr/bin/apt* /usr/bin/dpkg* \
  /usr/lib/apt /var/lib/apt /var/cache/* /etc/apt /var/log/* /tmp/*

# A single layer, so that removed files are not in the image.
FROM scratch
COPY --from=runtime / /
COPY --from=build /build/dist /sluice
ENV NODE_ENV=production PATH=/usr/local/bin:/usr/bin:/bin
WORKDIR /sluice
USER 65532:65532
# Each Deployment has the command of its component.
CMD ["node", "/sluice/bin/sluice.mjs", "--help"]
