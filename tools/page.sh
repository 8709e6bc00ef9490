#!/bin/sh
# Bundles the page of `sluice ui` into one module (not committed), so that every program contains it.
set -eu
cd "$(dirname "$0")/.."
out=cli/ui/gen
PATH="$PWD/node_modules/.bin:$PATH"
rm -rf "$out"
esbuild page=cli/ui/page/main.tsx page=cli/ui/page/page.css --bundle --minify --format=esm --target=es2023 --jsx=automatic \
  --jsx-import-source=preact --legal-comments=none --log-level=warning --outdir="$out/files" \
  --metafile="$out/inputs.json"
# For the Makefile. The empty rule lets make go on when a file was deleted.
node -p '
  const { inputs } = JSON.parse(fs.readFileSync(process.argv[1], "utf8"));
  const files = Object.keys(inputs).filter((file) => !file.includes("node_modules/")).join(" ");
  `$(PAGE): ${files}\n${files}:`' "$out/inputs.json" > "$out/inputs.mk"
cp cli/ui/page/page.html "$out/files/"
cat > "$out/files/all.ts" <<'END'
import html from './page.html';
import script from './page.js';
import style from './page.css';
export const page = { html, script, style };
END
esbuild "$out/files/all.ts" --bundle --format=esm --loader:.html=text --loader:.css=text \
  --loader:.js=text --log-level=warning --outfile="$out/page.js"
echo 'export const page: { readonly html: string; readonly script: string; readonly style: string };' \
  > "$out/page.d.ts"
rm -r "$out/files"
