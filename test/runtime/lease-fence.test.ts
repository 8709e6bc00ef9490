/** Without its lease, a service sends no write to the cluster, not even a pending one. */
import assert from 'node:assert/strict';
import { type KubeRequest, StaleWriter } from '../../core/ports.ts';
import { object } from '../adapters/apiserver-double.ts';
import { egressIPs, type Setting, setting } from '../adapters/kubernetes-setting.ts';

const patient = new AbortController().signal;
const path = `${egressIPs}/web`;
const json = { contentType: 'application/json', body: {} };
const writes: readonly KubeRequest[] = (['POST', 'PATCH', 'DELETE'] as const).map((method) => {
  return { method, path, ...json };
});
const read: KubeRequest = { method: 'GET', path, contentType: '', body: undefined };

describe('a service without its lease', () => {
  let here: Setting;
  let may = true;
  beforeEach(async () => {
    may = true;
    here = await setting({ mayWrite: () => may, connections: 16 });
  });
  afterEach(() => here.stop());

  for (const write of writes) {
    it(`sends no ${write.method} and stops, but can still read`, async () => {
      may = false;
      await assert.rejects(here.cluster.request(write, patient), StaleWriter);
      const reading = here.cluster.request(read, patient);
      const first = await here.api.next();
      assert.equal(first.method, 'GET');
      first.json(200, object('web', '1'));
      assert.equal((await reading).status, 200);
    });
  }

  it('sends no write that waited for a connection when the lease expired', async () => {
    const all = Array.from({ length: 24 }, () => here.cluster.request(writes[1]!, patient));
    const settled = Promise.allSettled(all);
    const sent = [];
    for (let index = 0; index < 16; index++) sent.push(await here.api.next());
    may = false;
    for (const exchange of sent) exchange.json(200, object('web', '2'));
    const results = await settled;
    const refused = results.filter(({ status }) => status === 'rejected');
    assert.equal(refused.length, 8);
  });

  it('does not repeat a write that was refused for its token', async () => {
    const tokens = ['old', 'new'];
    const authorization = async () => tokens.shift();
    const other = await setting({ mayWrite: () => may, authorization });
    const asked = other.cluster.request(writes[1]!, patient);
    const first = await other.api.next();
    may = false;
    first.refuse(401, 'Unauthorized');
    await assert.rejects(asked, StaleWriter);
    await other.stop();
  });
});
