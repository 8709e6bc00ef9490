/** The webhook of frr-k8s accepts the name of a Secret that does not exist. */
import assert from 'node:assert/strict';
import { describeOneGroup, nameSecret, untilStopped, untilUndone } from './one-group.ts';

describeOneGroup('a missing Secret', (site) => {
  it('stops at the first router, and the message leads to the cause', async () => {
    await nameSecret(site(), 'absent');
    const { node, message, other } = await untilStopped(site());
    assert.deepEqual(site().tables.byNeighbor(), [other, other]);
    assert.match(message, /Secret openshift-frr-k8s\/absent/);
    const path = `/apis/frrk8s.metallb.io/v1beta1/frrnodestates/${node}`;
    const { body } = await site().system.api.call('GET', path);
    assert.match(body.status.lastConversionResult, /secret absent not found/);
  });

  it('is undone without a reset of the second router', async () => {
    await untilUndone(site(), () => nameSecret(site(), null));
    assert.deepEqual(new Set(await site().connections()), new Set([1, 2]));
  });
});
