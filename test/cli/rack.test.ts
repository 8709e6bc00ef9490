/** What `sluice rehearse` and `sluice plan` predict for a lost rack. */
import assert from 'node:assert/strict';
import { plan } from '../../cli/plan/plan.ts';
import { rehearse } from '../../cli/rehearse/rehearse.ts';
import { ZONE } from '../../core/annotations.ts';
import type { Fact } from '../../core/events/fact.ts';
import { ask as askLine } from './direct/ask.ts';
import { egressIP, node, probe, Scene, seen, synced, where } from './scene.ts';
import { logOf, screenAt } from './stage.ts';

const namesOf = (nodes: number): readonly string[] =>
  Array.from({ length: nodes }, (_, index) => `w${index}`);

/** Each node has one address. Returns the moves within 1 s, as `FROM TO`. */
async function movesOf(
  lost: number,
  nodes: number,
  phaseMs: number,
  settings: object = {},
): Promise<readonly string[]> {
  const names = namesOf(nodes);
  const each = (valueOf: (name: string, index: number) => unknown): object =>
    Object.fromEntries(names.map((name, index) => [name, valueOf(name, index)]));
  const documents = [
    { settings },
    {
      nodes: each((_, index) => ({ address: `10.0.1.${index + 1}/24`, labels: { egress: 'yes' } })),
      egressips: each((name, index) => {
        const address = `10.0.1.${index + 100}`;
        return { addresses: [address], on: 'egress=yes', status: { [address]: name } };
      }),
    },
    { step: 'at rest', advance: `${2000 + phaseMs}ms` },
    { step: 'the rack is lost', reachable: each((_, index) => index >= lost), advance: '1s' },
  ];
  const lines: string[] = [];
  const text = documents.map((one) => JSON.stringify(one)).join('\n---\n');
  await rehearse(text, { file: 'rack.yaml', print: (line) => lines.push(line) });
  return lines.flatMap((line) => / moves (w\d) → (w\d)/.exec(line)?.slice(1).join(' ') ?? []);
}

/** The first nodes are in zone a. */
async function planned(lost: number, nodes: number, ...more: readonly Fact[]): Promise<string> {
  const facts = namesOf(nodes).flatMap((name, index) => [
    seen(node(name, index + 1, { [ZONE]: index < lost ? 'a' : 'b' })),
    probe(name, true),
  ]);
  const web = egressIP('web', ['203.0.113.100'], where({}));
  const { events, nowMs } = new Scene().see(synced('grpc'), ...facts, web, ...more).publish();
  const screen = screenAt(nowMs);
  const changes = { lose: ['zone/a'], label: [], unlabel: [], delete: [], files: [] };
  const ask = { ...changes, output: 'table', settings: { excluded: undefined } } as const;
  await plan(logOf(events), ask, screen);
  return screen.text();
}

const ISOLATES = /^If these nodes fail together, the prober counts as isolated\. No address moves/;

describe('a lost rack in a rehearsal and in a plan', () => {
  for (const [lost, nodes] of [
    [3, 5],
    [4, 6],
    [5, 8],
    [6, 10],
    [3, 4],
  ] as const)
    it(`moves each address of ${lost} in ${nodes} nodes once, to a node that is left`, async () => {
      const rack = namesOf(lost);
      for (const phaseMs of [0, 250, 500, 750]) {
        const moves = (await movesOf(lost, nodes, phaseMs)).map((one) => one.split(' '));
        assert.deepEqual(moves.map(([from = '']) => from).toSorted(), rack, `at ${phaseMs}`);
        assert.ok(!moves.some(([, to = '']) => rack.includes(to)));
      }
      assert.match(await planned(lost, nodes), /^1 address moves/);
    });

  it('moves nothing if nearly all nodes are lost, or more than a configured share', async () => {
    for (const phaseMs of [0, 250, 500, 750]) {
      assert.deepEqual(await movesOf(9, 10, phaseMs), []);
      assert.deepEqual(await movesOf(3, 5, phaseMs, { isolationShare: 50 }), []);
    }
    assert.match(await planned(9, 10), ISOLATES);
    const configured = { ...synced('grpc'), isolationShare: 50 };
    assert.match(await planned(3, 5, configured), ISOLATES);
  });

  it('counts no router without egress IPs, as the prober does not', async () => {
    const nodes = (names: readonly string[], first: number, labels: Record<string, string>) =>
      names.flatMap((name, index) => [seen(node(name, first + index, labels)), probe(name, true)]);
    const { events, nowMs } = new Scene()
      .see(synced('grpc'), egressIP('web', ['203.0.113.100'], where({ egress: 'yes' })))
      .see(...nodes(namesOf(3), 1, { [ZONE]: 'a', egress: 'yes' }))
      .see(...nodes(['r0', 'r1', 'r2', 'r3'], 10, { [ZONE]: 'b' }))
      .publish();
    const { out } = await askLine(['plan', '--lose', 'zone/a'], { log: logOf(events), nowMs });
    assert.match(out, ISOLATES);
  });

  it('isolates the prober if its hosts never answer, or only a watcher is left', async () => {
    const blocked = namesOf(3).map((name) => ({ ...probe(name, true), hostSilent: true }));
    assert.match(await planned(3, 5, ...blocked), ISOLATES);
    const pod = { name: 'w', component: 'watcher', node: 'w3', ready: true, hostsAddresses: false };
    assert.match(await planned(3, 4, { kind: 'InstallationObserved', pods: [pod] }), ISOLATES);
  });
});
