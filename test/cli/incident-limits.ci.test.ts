/** The incidents of a long night, and of more moves than `status` reads. */
import assert from 'node:assert/strict';
import { EGRESSIPS } from '../../core/kinds.ts';
import { Site } from './incident-world.ts';
import { metered } from './stage.ts';

const MINUTE = 60_000;

describe('incidents with many events', () => {
  let site: Site;
  beforeEach(async () => {
    site = await new Site('a takeover').start();
  });
  afterEach(() => site.world.end());

  it('a node that flaps all night is one', async () => {
    const { world } = site;
    for (let flap = 0; flap < 40; flap++)
      for (const isReady of [false, true]) {
        site.setReady('worker-4', isReady);
        await world.advance(isReady ? 9 * MINUTE : MINUTE);
      }
    const [unknown, incident, hit, end, rest] = (await site.history()).split('\n');
    assert.match(unknown ?? '', /the log begins then/);
    assert.match(incident ?? '', /worker-4 failed 40 times: 25 addresses had no node for 60s /);
    assert.deepEqual([hit?.trim().split(':')[0], rest], ['EgressIPs', '']);
    assert.match(end ?? '', /It ended at \S+ \(9m ago\)/);
    assert.equal((await site.recent()).length, 1);
  });

  it('status says "at least" beyond its limit, and history counts all', async () => {
    const { world } = site;
    for (let index = 0; index < 4_100; index++)
      world.egressIP(`many-${index}`, [`10.0.${2 + (index >> 7)}.${1 + (index % 128)}`]);
    await world.advance(MINUTE);
    site.addNode('worker-1');
    await world.advance(MINUTE);
    site.setReady('worker-4', false);
    await world.advance(MINUTE);
    const [line, ...others] = await site.recent();
    assert.match(
      line ?? '',
      /worker-4 was reported NotReady: at least 2000 addresses moved within/,
    );
    assert.deepEqual(others, []);
    assert.match(
      await site.history(),
      /worker-4 was reported NotReady: 4125 addresses moved within/,
    );
  });

  it('a zone of more nodes than status reads one by one is still one', async () => {
    const { world } = site;
    const zone = Array.from({ length: 210 }, (_, index) => `zone-${index}`);
    for (const node of zone) site.addNode(node);
    await world.advance(MINUTE);
    for (const index of zone.keys()) world.egressIP(`own-${index}`, [`10.0.2.${index + 1}`]);
    await world.advance(2 * MINUTE);
    for (const node of zone) site.setReady(node, false);
    await world.advance(MINUTE);
    for (const node of zone) site.setReady(node, true);
    await world.advance(MINUTE);
    const [line, ...others] = await site.recent();
    assert.match(line ?? '', /\) 210 nodes \(.*\) failed: 210 addresses moved/);
    assert.deepEqual(others, []);
  });
});

describe('incidents in a large cluster whose addresses OVN-Kubernetes assigns', () => {
  it('status reads only the moves of its hour, and the status before each', async () => {
    const site = await new Site('bgp-only').start('worker-1');
    const { world } = site;
    const bytesAfterFailure = async (node: string) => {
      await world.advance(180 * MINUTE);
      site.setReady(node, false);
      await world.advance(2 * MINUTE);
      const { log, meter } = metered(site.log);
      assert.match((await site.recent({}, log)).join(), /NotReady: 25 addresses moved/);
      site.setReady(node, true);
      return meter.bytes;
    };
    try {
      const young = await bytesAfterFailure('worker-4');
      for (let round = 0; round < 20; round++) {
        const spec = { podSelector: { matchLabels: { round: `${round}` } } };
        for (const name of site.names) world.patch(`${EGRESSIPS}/${name}`, { spec });
        await world.advance(MINUTE);
      }
      const old = await bytesAfterFailure('worker-1');
      assert.ok(old <= 1.5 * young, `${old} bytes with a long past, and ${young} without`);
    } finally {
      await world.end();
    }
  });

  it('status has each move, and needs few reads', async () => {
    const site = await new Site('bgp-only', 1).start();
    const { world } = site;
    try {
      for (let index = 0; index < 400; index++)
        world.egressIP(`many-${index}`, [`10.0.${2 + (index >> 7)}.${1 + (index % 128)}`]);
      await world.advance(MINUTE);
      site.addNode('worker-1');
      await world.advance(120 * MINUTE);
      site.setReady('worker-4', false);
      await world.advance(2 * MINUTE);
      const { log } = site;
      let reads = 0;
      const read: typeof log.read = (options, signal) => (reads++, log.read(options, signal));
      const lines = await site.recent({}, { ...log, read });
      assert.match(lines.join(), /worker-4 was reported NotReady: 401 addresses moved within/);
      assert.ok(reads < 20, `${reads} reads`);
    } finally {
      await world.end();
    }
  });
});
