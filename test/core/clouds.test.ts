/** The keys of places in Azure and Google Cloud. */
import assert from 'node:assert/strict';
import { azureKey, cloudPlaceOf, endpointID, gcpKey, traitsOf } from '../../core/events/clouds.ts';
import { isToken } from '../../core/events/subject.ts';

describe('the key of a place', () => {
  for (const text of ['net', 'a.b_c (d)', 'example.com:shop', '.002e', 'größe/😀', '', '-x'])
    it(`can be a subject, and gives "${text}" back`, () => {
      const azure = { subscription: '1', resourceGroup: text, routeServer: text };
      const gcp = { project: text, region: 'r', router: 'X', hub: text, spokePrefix: text };
      const keys = [azureKey(azure), gcpKey(gcp)] as const;
      assert.deepEqual(keys.map(cloudPlaceOf), [
        { cloud: 'azure', ...azure },
        { cloud: 'gcp', ...gcp },
      ]);
      assert.deepEqual(
        keys.map((key) => traitsOf(key).cloud),
        ['azure', 'gcp'],
      );
      for (const name of [...keys, endpointID(keys[0], text)]) assert.ok(isToken(name), name);
    });

  it('is the same on Azure in any case, and tells endpoints of one name apart', () => {
    const key = (resourceGroup: string) =>
      azureKey({ subscription: '1', resourceGroup, routeServer: 'rs' });
    assert.equal(key('Net'), key('net'));
    assert.notEqual(endpointID(key('a'), 'rs'), endpointID(key('b'), 'rs'));
  });
});
