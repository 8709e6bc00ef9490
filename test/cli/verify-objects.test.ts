/** `sluice verify` and what is made for BGP routing: objects, statuses, writes, and AWS. */
import assert from 'node:assert/strict';
import { type ListedKind, writtenKinds } from '../../analysis/verify.ts';
import type { VerifyAsk } from '../../cli/verify/verify.ts';
import type { AwsFact, ObservedPeer, PeerChange } from '../../core/events/aws.ts';
import type { CloudPrivateIPConfig, Fact } from '../../core/events/fact.ts';
import { noFailure } from '../../core/events/write-failure.ts';
import { canonicalJson } from '../../core/json.ts';
import { configObserved } from '../facts.ts';
import { type PublisherHarness, routingHarness } from '../services/publisher/harness.ts';
import type { Json } from '../services/publisher/cluster-model.ts';
import { answer } from '../services/publisher/harness.ts';
import {
  awsDecided,
  decided,
  frrSpec,
  redecided,
  settled,
} from '../services/publisher/bgp-decisions.ts';
import { type Answer, verified } from '../worlds/verify.ts';
import { egressIP, where } from './scene.ts';
import { logOf } from './stage.ts';

/** On the log as it is, so many seconds later. */
const verify = (
  { received: stored, nowMs }: PublisherHarness,
  seconds = 11,
  more: Partial<VerifyAsk> = {},
): Promise<Answer> => verified(logOf(stored), nowMs + seconds * 1_000, more);

/** Somebody changes cudn-bgp-a while the publisher is down, and the watcher reports it. */
function edit(bench: PublisherHarness, change: (object: Json) => void): void {
  bench.model.edit('frrconfigurations', 'cudn-bgp-a', change);
  bench.deliver();
}

const rows = ({ text }: Answer): readonly string[] =>
  text.split('\n').filter((line) => /\/\S+ +(status|aws|write|gap) /.test(line));

describe('sluice verify and the objects of BGP routing', () => {
  let bench: PublisherHarness;

  /** FRRConfiguration cudn-bgp-a and the status of the CUDNBgpConfig are as decided. */
  beforeEach(async () => {
    bench = await settled();
  });

  it('finds nothing when the cluster is as decided, and counts the objects', async () => {
    const { code, text } = await verify(bench);
    assert.match(text, /^publisher +1 write compared with the decisions$/m);
    assert.match(text, /^cluster +0 EgressIPs, 2 BGP objects as the watcher last/m);
    assert.equal(code, 0, `it exits with ${code}:\n${text}`);
  });

  it('finds each field that is not as decided, after the time for its restoration', async () => {
    edit(bench, ({ spec }) => (spec.bgp.routers[0].asn = 1));
    const soon = await verify(bench, 1);
    assert.match(soon.text, /; 1 write may still be in progress$/m);
    assert.equal(soon.code, 0, soon.text);
    const { code, text } = await verify(bench);
    assert.match(
      text,
      new RegExp(
        '^cluster +now +frrconfiguration/cudn-bgp-a +status +' +
          'spec.+asn: the cluster has 1, expected',
        'm',
      ),
    );
    assert.equal(code, 1);
  });

  it('finds a removed label and a missing object', async () => {
    edit(bench, ({ metadata }) => delete metadata.labels['sluice.dev/advertised']);
    const changed = await verify(bench);
    assert.match(changed.text, /label sluice\.dev\/advertised: the cluster has –, expected true$/m);
    bench.model.remove('frrconfigurations', 'cudn-bgp-a');
    bench.deliver();
    const gone = await verify(bench);
    assert.match(
      gone.text,
      /frrconfiguration\/cudn-bgp-a +status +object: the cluster has –, expected/m,
    );
    assert.equal(gone.code, 1);
  });

  it('finds an object with our label, but without a decision', async () => {
    const metadata = {
      name: 'az-z',
      labels: { 'app.kubernetes.io/managed-by': 'cudn-bgp-routing-operator' },
    };
    bench.model.put('frrconfigurations', { metadata, spec: frrSpec });
    bench.deliver();
    const { code, text } = await verify(bench);
    assert.match(
      text,
      /frrconfiguration\/az-z +status +has the label .* of Sluice, but no decision created/m,
    );
    assert.equal(code, 1);
    bench.receive('bgp', decided('FRRConfiguration', 'az-z', { desired: 'unmanaged' }));
    assert.equal((await verify(bench)).code, 0, 'one that was let go keeps its label');
  });

  it('ignores objects of others', async () => {
    bench.model.put('frrconfigurations', { metadata: { name: 'theirs' }, spec: frrSpec });
    bench.deliver();
    assert.equal((await verify(bench)).code, 0);
  });

  it('finds a status of a CUDNBgpConfig that is not as decided', async () => {
    bench.model.edit('cudnbgpconfigs', 'cluster', ({ status }) => {
      status.phase = 'Degraded';
      status.conditions[0].status = 'False';
    });
    bench.deliver();
    const { code, text } = await verify(bench);
    assert.match(
      text,
      /cudnbgpconfig\/cluster +status +phase: the cluster has Degraded, expected R/m,
    );
    assert.match(
      text,
      /FRRConfigurationApplied: the cluster has False \(Applied\), expected True/m,
    );
    assert.equal(code, 1);
  });

  it('shows why the publisher could not write it', async () => {
    bench.model.fault = ({ method }) =>
      method === 'PATCH' ? answer(403, {}, 'denied by policy') : undefined;
    bench.model.edit(
      'frrconfigurations',
      'cudn-bgp-a',
      ({ spec }) => (spec.bgp.routers[0].asn = 1),
    );
    await bench.rest();
    const { code, text } = await verify(bench);
    assert.match(text, /expected 65001 \(the publisher: denied by policy\)$/m);
    assert.equal(code, 1);
  });

  it('finds a write that does not follow from its decision', async () => {
    const uid = bench.model.get('frrconfigurations', 'cudn-bgp-a').metadata.uid;
    const decision = bench.received.findLast(
      ({ event }) => event.kind === 'ObjectDecided',
    )?.sequence;
    bench.receive('publisher', {
      ...{ kind: 'ObjectPublished', object: 'FRRConfiguration', name: 'cudn-bgp-a', uid },
      ...{ decision: decision ?? 0, wrote: 'delete', ...noFailure, accepted: '' },
      ...{ before: '', conflictingWriter: '', shadow: false },
    });
    const { code, text } = await verify(bench);
    assert.match(
      text,
      /frrconfiguration\/cudn-bgp-a +write +the delete was carried out, but bgp \d+ did/m,
    );
    assert.equal(code, 1);
  });

  it('leaves out objects in shadow mode', async () => {
    edit(bench, ({ spec }) => (spec.bgp.routers[0].asn = 1));
    bench.receive('publisher', {
      ...{ kind: 'ObjectPublished', object: 'FRRConfiguration', name: 'cudn-bgp-a', uid: '' },
      ...{ decision: 0, wrote: 'update', ...noFailure, accepted: '', before: '' },
      ...{ conflictingWriter: '', shadow: true },
    });
    const { code, text } = await verify(bench);
    assert.match(text, /1 skipped \(shadow mode\)$/m);
    assert.equal(code, 0, `it exits with ${code}:\n${text}`);
  });
});

describe('sluice verify and CloudPrivateIPConfigs', () => {
  const address = '203.0.113.100';
  const done = { uid: 'uid-1', owner: 'web', node: 'a', statusNode: 'a', assigned: 'True' };
  const claim = (more: Partial<CloudPrivateIPConfig>): Fact =>
    configObserved(address, { ...done, ...more });

  /** web was decided to be on a, on a cloud; nothing is written yet. */
  function decidedOnA(): PublisherHarness {
    const bench = routingHarness();
    bench.receive('watcher', { kind: 'PlatformObserved', platform: 'AWS', infrastructureName: '' });
    bench.receive('watcher', egressIP('web', [address], where({})));
    bench.receive('watcher', { kind: 'Synced', kinds: [], probing: 'off' });
    bench.receive('assigner', {
      ...{ kind: 'EgressIPDecided', name: 'web', uid: 'uid-web' },
      placements: [{ address, node: 'a', previous: '' }],
      ...{ refusals: [], mark: 0, markSerial: 0, cloud: true, cooldowns: [], kubeEvents: [] },
    });
    return bench;
  }

  it('finds a missing one, and one for another node', async () => {
    const bench = decidedOnA();
    const missing = await verify(bench);
    assert.match(
      missing.text,
      /cloudprivateipconfig\/\S+ +status .*: the cluster has –, expected a \(web\)$/m,
    );
    bench.receive('watcher', claim({ node: 'b', statusNode: 'b' }));
    assert.equal((await verify(bench, 1)).code, 0, 'it may be moved this very moment');
    const elsewhere = await verify(bench);
    assert.match(elsewhere.text, /the cluster has b \(web\), expected a \(web\)$/m);
    assert.equal(elsewhere.code, 1);
  });

  it('finds one of ours that no EgressIP requests, and ignores those of others', async () => {
    const bench = decidedOnA();
    bench.receive('watcher', claim({}));
    bench.receive('watcher', claim({ name: '203.0.113.7', uid: 'uid-7', owner: '' }));
    const { text } = await verify(bench);
    assert.match(
      text,
      /^cluster +1 EgressIP, 2 CloudPrivateIPConfigs as the watcher last saw them/m,
    );
    assert.deepEqual(
      rows({ code: 0, text }).filter((row) => row.includes('cloudprivateipconfig/')),
      [],
    );
    bench.receive('watcher', claim({ name: '203.0.113.8', uid: 'uid-8', owner: 'gone' }));
    const left = await verify(bench);
    assert.match(left.text, /203\.0\.113\.8: the cluster has a \(gone\), expected –$/m);
  });
});

describe('sluice verify with a kubeconfig', () => {
  /** As the API server lists them, one look after the other. */
  const looks = (...each: readonly (readonly Json[])[]): Partial<VerifyAsk> => {
    let taken = 0;
    const cluster = async (): Promise<readonly ListedKind[]> => {
      const objects = each[Math.min(taken++, each.length - 1)] ?? [];
      return writtenKinds
        .filter(({ plural }) => plural === 'frrconfigurations')
        .map((kind) => ({
          kind,
          objects: objects.flatMap((object) => kind.project(object) ?? []),
        }));
    };
    return { cluster };
  };

  it('reads every object from the cluster, and finds missing ones', async () => {
    const bench = await settled();
    const found = bench.model.get('frrconfigurations', 'cudn-bgp-a');
    const same = await verify(bench, 11, looks([found]));
    assert.equal(same.code, 0, same.text);
    assert.match(same.text, /2 BGP objects as they are in the cluster$/m);
    const gone = await verify(bench, 11, looks([]));
    assert.match(gone.text, /frrconfiguration\/cudn-bgp-a +status +object: the cluster has –/m);
    assert.equal(gone.code, 1);
  });

  it('reads twice, and ignores what was restored in between', async () => {
    const bench = await settled();
    const found = bench.model.get('frrconfigurations', 'cudn-bgp-a');
    let paused = 0;
    const pause = async (ms: number): Promise<void> => void (paused += ms);
    const { code, text } = await verify(bench, 11, { ...looks([], [found]), pause });
    assert.equal(code, 0, `it exits with ${code}:\n${text}`);
    assert.equal(paused, 10_000);
    const { code: late } = await verify(bench, 11, { ...looks([found], []), pause });
    assert.equal(late, 0, 'a first look that finds nothing is enough');
  });

  it('counts a difference that only the second read shows as in progress', async () => {
    const bench = await settled();
    const found = bench.model.get('frrconfigurations', 'cudn-bgp-a');
    const changed = structuredClone(found);
    changed.spec.bgp.routers[0].asn = 1;
    const { code, text } = await verify(bench, 11, looks([], [changed]));
    assert.match(text, /; 1 write may still be in progress$/m);
    assert.equal(code, 0, `it exits with ${code}:\n${text}`);
  });
});

describe('sluice verify and AWS', () => {
  const peer = (more: Partial<ObservedPeer>): ObservedPeer => ({
    ...{ id: 'rsp-1', address: '10.0.1.5', asn: 65_001, liveness: 'bgp-keepalive' },
    ...{ state: 'available', bgp: 'up', bfd: '', owner: 'us', ours: true, node: 'r-1' },
    ...{ because: '', ...more },
  });
  const peers = (...seen: readonly ObservedPeer[]): AwsFact => ({
    ...{
      kind: 'PeersObserved',
      region: 'us-east-1',
      server: 'rs-1',
      endpoint: 'rse-1',
      peers: seen,
    },
  });
  const change: PeerChange = {
    ...{ change: 'create', region: 'us-east-1', server: 'rs-1', endpoint: 'rse-1' },
    ...{ address: '10.0.1.5', id: '', asn: 65_001, liveness: 'bgp-keepalive', node: 'r-1' },
    isOurs: false,
  };
  const LATER = 400;
  let bench: PublisherHarness;
  let uid: string;

  beforeEach(async () => {
    bench = await settled();
    uid = bench.model.get('cudnbgpconfigs', 'cluster').metadata.uid;
  });

  it('finds nothing when the peers agree with the reported status', async () => {
    bench.receive('aws-sync', peers(peer({})));
    bench.receive('aws-sync', awsDecided(uid, 'Ready', []));
    assert.deepEqual(rows(await verify(bench, LATER)), []);
  });

  it('finds a call without a result, until a later list shows the result', async () => {
    bench.receive('aws-sync', { kind: 'PeerIntended', ...change, because: 'r-1 wants it' });
    const { code, text } = await verify(bench, LATER);
    assert.match(text, /peer\/rse-1:10\.0\.1\.5 +aws .*; its result is missing from the log$/m);
    assert.equal(code, 1);
    assert.equal((await verify(bench, 60)).code, 0, 'it may be on its way');
    bench.receive('aws-sync', peers(peer({})));
    assert.deepEqual(rows(await verify(bench, LATER)), []);
  });

  it('finds a reported status that contradicts the peers', async () => {
    bench.receive('aws-sync', awsDecided(uid, 'Ready', []));
    bench.receive('aws-sync', peers(peer({ state: 'failed' })));
    const failed = await verify(bench, LATER);
    assert.match(
      failed.text,
      /says that everything is Ready, but peer rsp-1 \(10\.0\.1\.5\) is failed$/m,
    );
    bench.receive('aws-sync', awsDecided(uid, 'Ready', [], { released: true }));
    const left = await verify(bench, LATER);
    assert.match(left.text, /says that all AWS resources are deleted, but peer rsp-1 /m);
    const status = canonicalJson({ region: 'us-east-1' });
    bench.receive('aws-sync', awsDecided(uid, 'Ready', [], { released: true, status }));
    assert.doesNotMatch((await verify(bench, LATER)).text, / aws /, 'the peer was left on purpose');
  });

  it('finds a peer with our tag, but without a decision', async () => {
    bench.receive(
      'aws-sync',
      peers(peer({ node: '' }), peer({ ours: false, node: '', id: 'rsp-2' })),
    );
    const { text } = await verify(bench, LATER);
    assert.match(
      text,
      /aws +peer rsp-1 \(10\.0\.1\.5\) has the tag of Sluice, but no decision created it$/m,
    );
    assert.doesNotMatch(text, /rsp-2/);
  });

  it('has no part about AWS without events of aws-sync', async () => {
    await redecided(bench);
    assert.deepEqual(rows(await verify(bench, LATER)), []);
  });
});
