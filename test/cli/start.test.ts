/** Each command pays for what the command line loads before it knows the command. */
import assert from 'node:assert/strict';
import { finish, start } from './process.ts';

const PRINT_IMPORTS: string = `
  import { registerHooks } from 'node:module';
  registerHooks({ resolve: (name, context, next) => (console.error(name), next(name, context)) });`;

describe('the start of the command line', () => {
  it('loads neither the schema of the settings nor a client', async () => {
    const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(PRINT_IMPORTS)}`;
    const { code, err } = await finish(start(['--version'], { NODE_OPTIONS }));
    assert.equal(code, 0);
    assert.match(err, /^\.\/main\.ts$/m);
    assert.deepEqual(err.match(/^(zod|@kubernetes\/|@aws-sdk\/).*/gm), null);
  });
});
