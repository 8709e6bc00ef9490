/** A failed download of a Go module says why. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFolder, temporaryFolder } from '../../dev/controlplane/leftovers.ts';
import { frrK8sSource } from '../../dev/labs/bgp/ground.ts';

describe('the download of a Go module', () => {
  it('fails with the reason that Go prints as JSON', async () => {
    const { PATH } = process.env;
    const folder = temporaryFolder();
    const go = `#!/bin/sh\necho '{"Error": "module lookup disabled"}'; exit 1\n`;
    writeFileSync(join(folder, 'go'), go, { mode: 0o755 });
    process.env['PATH'] = folder;
    try {
      await assert.rejects(frrK8sSource(), /cannot download .*frr-k8s: module lookup disabled/);
    } finally {
      process.env['PATH'] = PATH;
      removeFolder(folder);
    }
  });
});
