/** What the publisher checks before its first write. */
import assert from 'node:assert/strict';
import { sleep } from '../../../adapters/clock.ts';
import { type KubeAnswer, type KubeRequest, StaleWriter } from '../../../core/ports.ts';
import { FirstWrite } from '../../../services/publisher/adapters/first-write.ts';
import { type Logger, openLogger } from '../../../runtime/logger.ts';
import {
  evidence,
  evidencePaths,
  objectionsOf,
} from '../../../services/publisher/report/objections.ts';
import { forever } from '../../adapters/nats-words.ts';

const nowMs = Date.parse('2026-12-17T12:00:00Z');
const answer = (status: number, body?: unknown): KubeAnswer => {
  return { status, body, message: '', retryAfterMs: 0 };
};
const [upstream, openshift] = evidence.managers;
assert.ok(upstream && openshift);

const crd = (properties: object, spec: object = {}): unknown => ({
  spec: {
    versions: [
      {
        served: true,
        schema: { openAPIV3Schema: { properties: { spec: { properties, ...spec } } } },
      },
    ],
  },
});

interface Rollout {
  readonly replicas?: number;
  readonly running?: number;
  readonly updated?: number;
}

const deployment = (container: object, { replicas = 2, ...rollout }: Rollout = {}): unknown => {
  const { running = replicas, updated = running } = rollout;
  return {
    metadata: { generation: 4 },
    spec: { replicas, template: { spec: { containers: [{ name: 'proxy' }, container] } } },
    status: { replicas: running, updatedReplicas: updated, observedGeneration: 4 },
  };
};
const variable = (value: string): object => ({ env: [{ name: 'OVN_EGRESSIP_ENABLE', value }] });
const script = (flag: string): object => ({ command: ['bash', '-c', `ovnkube ${flag} \\\n --x`] });
const lease = (renewTime: string): unknown => ({ spec: { renewTime } });

const objections = (found: Readonly<Record<string, unknown>>, status = 200): readonly string[] => {
  const answers = evidencePaths.map((path) => {
    return [path, path in found ? answer(status, found[path]) : answer(404)] as const;
  });
  return objectionsOf(new Map(answers), nowMs);
};

/** What the cluster has, and the objection against writing, if any. */
const cases: Readonly<Record<string, readonly [Readonly<Record<string, unknown>>, RegExp?]>> = {
  'an empty cluster': [{}],
  'a cluster manager that assigns egress IPs': [
    { [upstream.deployment]: deployment(variable('true')) },
    /^Deployment ovn-kubernetes\/ovnkube-control-plane also assigns egress IPs$/,
  ],
  'one on OpenShift': [
    { [openshift.deployment]: deployment(script('--enable-egress-ip=true')) },
    /^Deployment openshift-ovn-kubernetes\/ovnkube-control-plane also assigns/,
  ],
  'one that does not say it': [{ [upstream.deployment]: deployment({}) }, /assigns egress IPs/],
  'one whose egress IPs are switched off, with a fresh lease': [
    {
      [upstream.deployment]: deployment(variable('false')),
      [upstream.lease]: lease('2026-12-17T11:59:50Z'),
    },
  ],
  'one on OpenShift whose egress IPs are switched off': [
    { [openshift.deployment]: deployment(script('--enable-egress-ip=false')) },
  ],
  'one whose old pods still run': [
    { [upstream.deployment]: deployment(variable('false'), { updated: 1 }) },
    /is still being rolled out$/,
  ],
  'one without replicas': [
    { [upstream.deployment]: deployment(variable('true'), { replicas: 0 }) },
  ],
  'one whose last pod still runs': [
    { [upstream.deployment]: deployment(variable('true'), { replicas: 0, running: 1 }) },
    /assigns/,
  ],
  'the lease of one that runs elsewhere': [
    { [openshift.lease]: lease('2026-12-17T11:58:30Z') },
    /holds the Lease openshift-ovn-kubernetes\/ovn-kubernetes-master$/,
  ],
  'the lease of one that stopped an hour ago': [
    { [openshift.lease]: lease('2026-12-17T11:00:00Z') },
  ],
  'a lease without a time': [{ [openshift.lease]: { spec: {} } }],
  'a CRD with the selector': [{ [evidence.crd]: crd({ egressNodeSelector: {} }) }],
  'a CRD without the selector': [
    { [evidence.crd]: crd({ egressIPs: {} }) },
    /^the CRD of EgressIP has no egressNodeSelector/,
  ],
  'a CRD that keeps every field': [
    { [evidence.crd]: crd({}, { 'x-kubernetes-preserve-unknown-fields': true }) },
  ],
};

describe('before its first write, the publisher', () => {
  for (const [name, [found, objection]] of Object.entries(cases))
    it(`${objection === undefined ? 'accepts' : 'objects to'} ${name}`, () => {
      const all = objections(found);
      assert.equal(all.length, objection === undefined ? 0 : 1, all.join());
      if (objection !== undefined) assert.match(all[0] ?? '', objection);
    });

  it('objects if it may not read the evidence', () => {
    const [first = ''] = objections({ [upstream.deployment]: undefined }, 403);
    assert.match(first, /^not allowed to read \/apis\/apps/);
  });
});

describe('the first write of an installation', () => {
  const quiet = openLogger('publisher', 'silent');

  /** A cluster with one ConfigMap, and an objection or none. */
  function installation() {
    const writes: KubeRequest[] = [];
    const state = { data: {} as Record<string, unknown>, objection: '', failures: 0, fails: '' };
    const request = async (asked: KubeRequest): Promise<KubeAnswer> => {
      if (asked.method === state.fails && state.failures-- > 0) {
        if (state.fails === 'PATCH') throw new StaleWriter('another replica leads');
        return { ...answer(500), message: 'etcd has no leader' };
      }
      if (asked.method === 'PATCH') {
        writes.push(asked);
        Object.assign(state.data, (asked.body as { data: object }).data);
      }
      return asked.path.includes('/configmaps/') ? answer(200, { data: state.data }) : answer(404);
    };
    const started: FirstWrite[] = [];
    const lines: string[] = [];
    const logger = { ...quiet, warn: (line: string) => lines.push(line) } as unknown as Logger;
    const start = async (
      mode: 'enforce' | 'shadow' = 'enforce',
      confirmed = false,
      stop = AbortSignal.abort(),
    ) => {
      const found = { paths: [], objections: () => [state.objection].filter(Boolean) };
      const options = { mode, confirmed, record: 'sluice/sluice-log' };
      const first = new FirstWrite(options, { request }, found, logger);
      await first.check(forever, stop);
      started.push(first);
      return first.held;
    };
    return { state, writes, lines, start, started };
  }

  it('waits for a confirmation, even after a restart', async () => {
    const { state, writes, start } = installation();
    state.objection = 'somebody else writes';
    assert.equal(await start(), 'somebody else writes');
    assert.equal(await start(), 'somebody else writes');
    assert.deepEqual(writes, []);
    assert.equal(await start('enforce', true), '');
  });

  it('is recorded, so that a restart needs no confirmation', async () => {
    const { state, writes, start } = installation();
    assert.equal(await start(), '');
    assert.equal(writes.length, 1);
    state.objection = 'somebody else writes';
    assert.equal(await start(), '');
    assert.equal(writes.length, 1);
  });

  it('is recorded later if recording fails at first', async () => {
    const { state, writes, start } = installation();
    Object.assign(state, { fails: 'PATCH', failures: 1 });
    const stop = new AbortController();
    assert.equal(await start('enforce', false, stop.signal), '');
    for (let waits = 0; writes.length === 0 && waits < 50; waits++) await sleep(100, forever);
    stop.abort();
    state.objection = 'somebody else writes';
    assert.equal(await start(), '');
  });

  it('waits for the API server, and logs that once', async () => {
    const { state, lines, start } = installation();
    Object.assign(state, { fails: 'GET', failures: 2 });
    assert.equal(await start(), '');
    assert.equal(lines.length, 1, lines.join());
  });

  it('counts writes of the first release as a confirmation, also after a restart', async () => {
    const { state, start, started } = installation();
    state.objection = 'somebody else writes';
    for (const log of ['{"marks":{}}', '{"checkpoints":{}}']) {
      state.data['log'] = log;
      const stop = new AbortController();
      assert.equal(await start('enforce', false, stop.signal), '');
      await new Promise(setImmediate);
      stop.abort();
      assert.equal(started.at(-1)?.checks()[0]?.ok, true);
    }
  });

  it('counts neither writes of BGP objects alone, nor those before shadow mode', async () => {
    const { state, start } = installation();
    state.objection = 'somebody else writes';
    state.data['log'] = '{"checkpoints":{}}';
    assert.equal(await start(), 'somebody else writes');
    state.data['log'] = '{"marks":{}}';
    await start('shadow');
    assert.equal(await start(), 'somebody else writes');
  });

  it('needs a confirmation again after shadow mode', async () => {
    const { state, start } = installation();
    await start();
    await start('shadow');
    state.objection = 'somebody else writes';
    assert.equal(await start(), 'somebody else writes');
  });
});
