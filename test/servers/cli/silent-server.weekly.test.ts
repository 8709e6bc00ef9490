/** `--server` with several addresses, of which some accept a connection and say nothing. */
import assert from 'node:assert/strict';
import { withoutSilent } from '../../../cli/shared/connection.ts';
import { ApiserverDouble } from '../../adapters/apiserver-double.ts';
import { startNatsServer } from '../../adapters/nats-server.ts';

describe('a silent server among several', () => {
  it('is left out, unlike one that refuses and may come back', async () => {
    const [nats, silent] = await Promise.all([startNatsServer(), ApiserverDouble.start()]);
    const stopped = await ApiserverDouble.start();
    const refusing = stopped.url;
    await stopped.stop();
    try {
      assert.deepEqual(await withoutSilent([silent.url, refusing, nats.url]), [refusing, nats.url]);
    } finally {
      await Promise.all([nats.stop(), silent.stop()]);
    }
  });
});
