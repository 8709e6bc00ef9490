/** Without Sluice: objects of the BGP operators, and ranges. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Kind, kinds } from '../../../core/kinds.ts';
import { config, namespace, node, routing } from '../../../dev/cluster/bgp-objects.ts';
import { claimObject, rangeObject } from '../../../dev/cluster/claim-objects.ts';
import { assignable, egressIPObject, nodeObject } from '../../../dev/cluster/objects.ts';
import { removeFolder, temporaryFolder } from '../../../dev/controlplane/leftovers.ts';
import { ask, type Said } from './ask.ts';

async function about(line: string, objects: readonly object[]): Promise<Said> {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'dump.json'), JSON.stringify(objects));
  return ask([...line.split(' '), '--from', folder]).finally(() => removeFolder(folder));
}

const none = (kind: keyof typeof kinds) => ({
  apiVersion: (kinds[kind] as Kind).apiVersion,
  kind: `${kind}List`,
  items: [],
});

describe('a routing of another operator', () => {
  const why = (status: object, ...more: object[]): Promise<Said> => {
    const blue = routing('blue', 'blue', '10.100.0.0/16');
    const metadata = { ...blue.metadata, uid: 'a', generation: 2 };
    const others = [
      node('a'),
      { ...config(['a']), status: { phase: 'Ready' } },
      namespace('app', 'blue'),
      ...more,
    ];
    return about('why cudnbgprouting/blue', [{ ...blue, metadata, status }, ...others]);
  };
  const network = {
    apiVersion: 'k8s.ovn.org/v1',
    kind: 'ClusterUserDefinedNetwork',
    metadata: { name: 'cluster-udn-blue', uid: 'b' },
    spec: { network: { topology: 'Layer2', layer2: { subnets: ['10.100.0.0/16'] } } },
  };

  it('is explained by its conditions', async () => {
    const failed = {
      type: 'CUDNCreated',
      status: 'False',
      reason: 'CUDNFailed',
      message: 'no room',
    };
    const { code, out, err } = await why({ phase: 'Degraded', conditions: [failed] });
    assert.match(out, /CUDNCreated +False +CUDNFailed +no room/, err);
    assert.equal(code, 1);
  });

  it('is not believed to be Ready for an earlier spec', async () => {
    const { code, out } = await why({ phase: 'Ready', observedGeneration: 1 });
    assert.deepEqual([code, /reports Ready, but of an earlier spec/.test(out)], [1, true], out);
  });

  it('is not believed without a generated prefix, if the files could show one', async () => {
    const ready = { phase: 'Ready', observedGeneration: 2 };
    const unknown = await why(ready, network);
    assert.match(unknown.err + unknown.out, /not in the files\): .*frrconfigurations/);
    const known = await why(ready, network, none('FRRConfiguration'), none('RouteAdvertisements'));
    assert.match(known.out, /no generated FRRConfiguration has a prefix of the network/);
    assert.deepEqual([unknown.code, known.code], [3, 1], unknown.out);
  });
});

describe('a range in a dump', () => {
  it('shows who has which address', async () => {
    const { code, out, err } = await about('ranges', [
      nodeObject('n1', 1, { labels: { [assignable]: '' } }),
      rangeObject('dmz', ['10.0.1.1-10.0.1.9']),
      egressIPObject('web', ['10.0.1.2']),
      none('EgressIPClaim'),
      none('Namespace'),
    ]);
    assert.match(out, /10\.0\.1\.2 +used +.*web/, err);
    // No Sluice has written its status.
    assert.deepEqual([code, /no \(Unwritten\)/.test(out)], [1, true], out);
  });

  it('gives no address to a claim that has none', async () => {
    const objects = [
      nodeObject('n1', 1, { labels: { [assignable]: '' } }),
      { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } },
      rangeObject('dmz', ['10.0.1.1-10.0.1.9']),
      claimObject('shop', 'web', { range: 'dmz' }),
      none('EgressIP'),
    ];
    const why = await about('why claim/shop/web', objects);
    assert.match(why.out, /is not Ready[^]*It has no address of range dmz/);
    assert.equal(why.code, 1);
    const firewall = await about('ranges --state claimed -o csv', objects);
    assert.equal(firewall.out, 'range,group,address,state,owner,until\n');
    const all = await about('ranges', objects);
    assert.match(
      all.err,
      /^WARNING {2}counted as used, but not yet given to its claim: 10\.0\.1\.\d$/m,
    );
  });
});
