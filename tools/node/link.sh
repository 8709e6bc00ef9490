#!/bin/sh
# Makes node_modules/.bin/node the Node that npm has installed for this platform, or else the machine's.
# Some versions of npm remove that link together with the packages of the other platforms.
set -eu
cd "$(dirname "$0")/../../node_modules/.bin"
fits() { "$1" -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null; }
fits ./node && exit 0
rm -f node
for node in ../node-*/bin/node "$(command -v node)"; do
  fits "$node" && exec ln -s "$node" node
done
echo "npm has no Node 26 for $(uname -sm): install Node 26 or newer" >&2
exit 1
