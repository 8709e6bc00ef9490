/** `make docs`: writes the fields of the CRDs, the metrics and the settings into the reference. */
import { writeFileSync } from 'node:fs';
import { generators, pageWith } from './pages.ts';

for (const [file, generate] of Object.entries(generators))
  writeFileSync(file, pageWith(file, await generate()));
