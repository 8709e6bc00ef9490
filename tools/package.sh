#!/bin/sh
# npm's `prepare`. In a checkout it generates the code that the source imports. For `npm pack` and installs
# from git, it builds the content of the package in build/.
set -eu
cd "$(dirname "$0")/.."
generate() {
  sh proto/generate.sh
  sh tools/page.sh
}
case "${npm_command:-} ${npm_config_global:-false} ${INIT_CWD:-}" in
  "ci false $(pwd -P)" | "install false $(pwd -P)")
    # npm's own temporary clone is built when it is packed, and `--omit=dev` installs no generator.
    [ -z "${_PACOTE_NO_PREPARE_:-}" ] && [ -x node_modules/.bin/esbuild ] || exit 0
    sh tools/node/link.sh
    generate
    exit 0
    ;;
esac
# During `npm install -g git+URL`, npm runs an install in its temporary clone, which inherits -g: it puts a
# link to that clone in the place of the package. Undo that; npm calls this again when it packs the clone.
place="${npm_config_global_prefix:-}/lib/node_modules/sluice"
if [ -n "${_PACOTE_NO_PREPARE_:-}" ] && [ -L "$place" ] && [ "$place" -ef . ]; then
  rm "$place"
  exec mkdir "$place"
fi
[ -x node_modules/.bin/esbuild ] ||
  npm ci --global=false --location=project --prefix="$PWD" --dry-run=false --include=dev --include=optional \
    --ignore-scripts --loglevel=error >&2
generate
sh tools/bundle.sh build
# An old Node fails while it parses the bundle, before the check in there can run.
cat > build/sluice.cjs <<'END'
#!/usr/bin/env node
const needs = require('../package.json').engines.node.slice(2);
if (process.versions.node.localeCompare(needs, 'en', { numeric: true }) < 0) {
  console.error(`sluice: Node ${needs} or newer is needed; this is ${process.version}`);
  process.exit(64);
}
import('./bin/sluice.mjs');
END
chmod +x build/sluice.cjs
