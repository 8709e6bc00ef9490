/** `sluice check` looks for bgp-cloud-connector before an installation. */
import assert from 'node:assert/strict';
import { searchConnector } from '../../cli/check/connector.ts';

async function statesWith(replicas: number, status: number): Promise<readonly string[]> {
  const metadata = { name: 'manager', namespace: 'bgp', uid: 'u', resourceVersion: '1' };
  const body = { status: { allowed: status === 201 } };
  const cluster = {
    list: async () => [{ metadata, spec: { replicas } }],
    request: async () => ({ status, body, message: '', retryAfterMs: 0 }),
  };
  const { findings } = await searchConnector(cluster, new AbortController().signal);
  return findings.map(({ state }) => state);
}

describe('the search for bgp-cloud-connector', () => {
  it('finds one whose pod restarts, but none that is scaled to 0', async () => {
    assert.deepEqual(await statesWith(1, 201), ['ok']);
    assert.deepEqual(await statesWith(0, 201), []);
  });

  it('does not take a refused or unanswered review for its absence', async () => {
    for (const status of [0, 403]) assert.deepEqual(await statesWith(1, status), ['unknown']);
  });
});
