/** How `sluice rehearse` complains about a file that it cannot play. */
import assert from 'node:assert/strict';
import { rehearse } from '../../cli/rehearse/rehearse.ts';
import { Failure } from '../../cli/shared/failure.ts';

const cluster = `nodes:
  worker-1: { address: 10.0.1.11/24, labels: { k8s.ovn.org/egress-assignable: '' } }
egressips:
  web: { addresses: [10.0.1.100] }
---
`;

/** The complaint about a rehearsal that cannot be played. */
async function complaint(text: string): Promise<string> {
  try {
    await rehearse(text, { file: 'story.yaml', print: () => undefined });
  } catch (error) {
    assert.ok(error instanceof Failure);
    assert.equal(error.exitCode, 64);
    return error.message;
  }
  return assert.fail('there was no complaint');
}

describe('sluice rehearse', () => {
  const complaints: readonly (readonly [string, string, string])[] = [
    [
      'a node that was never defined',
      'expect: { status: { web: { 10.0.1.100: worker-9 } } }',
      '6:40: node "worker-9" is not defined above; did you mean "worker-1"?',
    ],
    ['an unknown verb', 'lable: {}', '6:1: a step has no "lable"; did you mean "label"?'],
    [
      'an unknown object',
      'delete: egressip/wep',
      '6:9: egressip "wep" is not defined above; did you mean "web"?',
    ],
    [
      'a time without unit',
      'advance: 5',
      '6:10: advance must be a duration, such as 10s, 250ms, 5m or 1h',
    ],
    [
      'an unknown component',
      'restart: asigner',
      '6:10: unknown component "asigner"; did you mean "assigner"?',
    ],
    ['a mistyped kind', 'kind: EgressIp', '6:1: unknown kind "EgressIp"; did you mean "EgressIP"?'],
    [
      'what the API server would refuse',
      'apply: { kind: EgressIP, metadata: { name: x }, spec: { egressIPs: [1.2.3.4] } }',
      '6:49: EgressIP x is invalid: spec.namespaceSelector: Required value',
    ],
    [
      'an address without prefix',
      'nodes: { n: { address: 10.0.0.1 } }',
      '6:24: "10.0.0.1" is not an address with prefix length, such as 10.0.1.11/24',
    ],
    ['what is gone when it is its turn', 'delete: [web, web]', '6:15: egressips "web" not found'],
    ['settings that come late', 'settings: {}', '6:1: settings belong in the first document'],
    [
      'a mistyped key of a node',
      'nodes: { n: { adress: 10.0.0.1/24 } }',
      '6:15: nodes.n has no "adress"; did you mean "address"?',
    ],
    [
      'a value of the wrong type',
      'ready: { worker-1: no }',
      '6:20: ready["worker-1"] must be true, false, Unknown or missing, got "no"',
    ],
    ['a missing key', 'egressips: { x: { on: a=b } }', '6:17: egressips.x.addresses is missing'],
    [
      'a negative number',
      'expect: { writes: -1 }',
      '6:19: expect.writes must be a whole number, got -1',
    ],
    [
      'a selector without matchLabels, which would match every node',
      'egressips: { x: { addresses: [], nodeSelector: { tier: a } } }',
      '6:50: egressips.x.nodeSelector has no "tier"; known: matchLabels, matchExpressions',
    ],
    [
      'two selectors',
      'egressips: { x: { addresses: [], on: a=b, nodeSelector: {} } }',
      '6:34: use either "on" or "nodeSelector"',
    ],
    [
      'a condition that YAML reads as a flag',
      'apply: { kind: Node, metadata: { name: a }, status: { conditions: [{ status: True }] } }',
      '6:78: apply.status.conditions[0].status must be a text in quotes, got true',
    ],
    ['an alias without an anchor', 'label: *labels', '6:8: this alias has no anchor above it'],
    [
      'a name that Kubernetes refuses',
      'egressips: { Web Shop: { addresses: [] } }',
      '6:14: "Web Shop" is not a valid name; use lowercase letters, digits, - and .',
    ],
    [
      'two primary addresses of one family',
      'nodes: { n: { address: [10.0.1.1/24, 10.0.2.1/24] } }',
      '6:24: a node has one address of each family; list further ones under "also"',
    ],
    ['a time beyond the calendar', 'advance: 999999999d', '6:10: advance must be at most 365d'],
  ];
  for (const [what, line, message] of complaints) {
    it(`names line, column and a hint for ${what}`, async () => {
      assert.equal(await complaint(`${cluster}${line}\n`), `rehearse: story.yaml:${message}`);
    });
  }

  for (const [settings, message] of [
    ['{ interval: 0s }', '1:23: settings.interval must be 0.1 to 3600 seconds'],
    ['{ probes: http }', '1:21: settings.probes must be off, tcp or grpc'],
    ['{ start: 01/02/2026 }', '1:20: "01/02/2026" is not a time, such as 2026-01-05T10:00:00Z'],
    ['{ intervall: 1s }', '1:13: settings has no "intervall"; did you mean "interval"?'],
  ])
    it(`rejects the settings ${settings}`, async () => {
      assert.equal(await complaint(`settings: ${settings}`), `rehearse: story.yaml:${message}`);
    });

  it('rejects a file that is not YAML, not a mapping, or empty', async () => {
    assert.match(await complaint('a: ['), /^rehearse: story\.yaml:\d+:\d+: /);
    assert.match(await complaint('- a'), /1:1: a document must be a mapping, got a list/);
    assert.match(await complaint('# nothing\n'), /1:1: the file is empty/);
  });
});
