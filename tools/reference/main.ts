/** `make docs`: writes the fields of the CRDs, metrics, reasons and settings into the reference. */
import { writeFileSync } from 'node:fs';
import { generators, pageWith } from './pages.ts';
import { SCHEMAS, specSchemas } from './schemas.ts';

for (const [file, generate] of Object.entries(generators))
  writeFileSync(file, pageWith(file, await generate()));

writeFileSync(SCHEMAS, `${JSON.stringify(specSchemas(), null, 2)}\n`);
