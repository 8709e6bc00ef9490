#!/bin/sh
# Generates proto/gen/events.js and events.d.ts (not committed) from proto/sluice/v1.
set -eu
cd "$(dirname "$0")/.."
mkdir -p proto/gen
PATH="$PWD/node_modules/.bin:$PATH"
pbjs -t static-module -w esm --dependency protobufjs/minimal.js -p proto --null-semantics \
  --no-create --no-verify --no-delimited --no-service --no-typeurl --force-number \
  --no-decode --no-convert -o proto/gen/events.js proto/sluice/v1/envelope.proto
node tools/decoders.ts >> proto/gen/events.js
# Protobuf requires egress_ip, which becomes egressIp. The rest of the code uses egressIP.
sed -E -i.old 's/egressIp/egressIP/g; s/PrivateIpConfig/PrivateIPConfig/g; s/(local|remote)Asn/\1ASN/g; s/providerId/providerID/g
  s/ternalIps/ternalIPs/g; s/routeServerIds/routeServerIDs/g' proto/gen/events.js
rm proto/gen/events.js.old
pbts -o proto/gen/events.d.ts proto/gen/events.js
echo 'export function readEnvelope(reader: $protobuf.Reader & { number(): number }, length: number): unknown;' \
  >> proto/gen/events.d.ts
