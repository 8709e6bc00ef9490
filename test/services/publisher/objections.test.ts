/** What the publisher checks before its first write. */
import assert from 'node:assert/strict';
import { type KubeAnswer, type KubeRequest, StaleWriter } from '../../../core/ports.ts';
import { FirstWrite } from '../../../services/publisher/adapters/first-write.ts';
import { type Logger, openLogger } from '../../../runtime/logger.ts';
import {
  evidence,
  evidencePaths,
  type Objection,
  objectionsOf,
} from '../../../services/publisher/report/objections.ts';
import {
  infrastructurePath,
  poolsPaths,
  poolsRefusals,
  takeOverRefusals,
} from '../../../services/publisher/report/refusals.ts';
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
/** As on OpenShift: the control plane reads a file of a ConfigMap. */
const configured = (
  flag: string,
  file: string,
  name = 'ovnkube-config',
): Record<string, unknown> => {
  const container = {
    ...script(`--config-file=/run/ovnkube-config/ovnkube.conf ${flag}`),
    volumeMounts: [{ name: 'config', mountPath: '/run/ovnkube-config/' }],
  };
  const pod = { containers: [container], volumes: [{ name: 'config', configMap: { name } }] };
  const configMaps = `/api/v1/namespaces/${openshift.namespace}/configmaps`;
  return {
    [openshift.deployment]: { spec: { template: { spec: pod } } },
    [`${configMaps}/ovnkube-config`]: { data: { 'ovnkube.conf': 'enable-egress-ip=true' } },
    [`${configMaps}/${name}`]: { data: { 'ovnkube.conf': `[ovnkubernetesfeature]\n${file}\n` } },
  };
};
const lease = (renewTime: string): unknown => ({ spec: { renewTime } });

const objections = (found: Readonly<Record<string, unknown>>, status = 200): readonly string[] => {
  const answers = evidencePaths.map((path) => {
    return [path, path in found ? answer(status, found[path]) : answer(404)] as const;
  });
  return objectionsOf(new Map(answers), nowMs).map(({ text }) => text);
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
  'one whose flag is off, while its file is on': [
    configured('--enable-egress-ip=false', 'enable-egress-ip=true'),
    /assigns/,
  ],
  'one whose file is off, while its flag is on': [
    configured('--enable-egress-ip', 'enable-egress-ip = false'),
    /assigns/,
  ],
  'one whose file has the setting without a value': [configured('', 'enable-egress-ip'), /assigns/],
  'one whose flag is off, and whose file is silent': [
    configured('--enable-egress-ip=false', '# enable-egress-ip=true\nenable-egress-qos=true'),
  ],
  'one with a file of its own that is off': [
    configured('', 'enable-egress-ip=false', 'ovnkube-control-plane-config'),
  ],
  'one with a file that the publisher cannot read': [
    configured('--enable-egress-ip=false', 'enable-egress-ip=false', 'other'),
    /assigns/,
  ],
  'one whose variable comes from elsewhere': [
    {
      [upstream.deployment]: deployment({ env: [{ name: 'OVN_EGRESSIP_ENABLE', valueFrom: {} }] }),
    },
    /assigns/,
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

  it('tells an old CRD by its kind', () => {
    const found = objectionsOf(new Map([[evidence.crd, answer(200, crd({}))]]), nowMs);
    assert.deepEqual(
      found.map(({ kind }) => kind),
      ['old-crd'],
    );
  });

  it('objects if it may not read the evidence', () => {
    const [first = ''] = objections({ [upstream.deployment]: undefined }, 403);
    assert.match(first, /^not allowed to read \/apis\/apps/);
  });
});

describe('the publisher refuses', () => {
  const cluster = (status: object, paths: readonly string[] = []): Map<string, KubeAnswer> =>
    new Map([
      ...paths.map((path) => [path, answer(200, {})] as const),
      [infrastructurePath, answer(200, { status })],
    ]);

  it('a takeover with a hosted control plane', () => {
    assert.match(takeOverRefusals(cluster({ controlPlaneTopology: 'External' })).join(), /hosted/);
    assert.deepEqual(takeOverRefusals(cluster({ controlPlaneTopology: 'HighlyAvailable' })), []);
  });

  it('pools on a cloud, and without the policy or its binding', () => {
    const beta = poolsPaths.filter((path) => path.includes('/v1beta1/'));
    const metal = { platformStatus: { type: 'BareMetal' } };
    assert.deepEqual(poolsRefusals(cluster(metal, beta), ''), []);
    assert.match(poolsRefusals(cluster(metal, beta), 'GCP').join(), /^on GCP both/);
    assert.match(poolsRefusals(cluster({ platform: 'AWS' }, beta), '').join(), /^on AWS both/);
    assert.deepEqual(poolsRefusals(cluster(metal, beta.slice(0, 1)), ''), [
      'the MutatingAdmissionPolicyBinding sluice-keeps-status is missing',
    ]);
  });
});

describe('the first write of an installation', () => {
  const quiet = openLogger('publisher', 'silent');
  const other = 'somebody else writes';
  const rolling = 'Deployment a is still being rolled out';
  const unread = 'not allowed to read /a';
  const oldCrd = 'the CRD is old';
  const reworded = 'another writer is at work';
  const known: Record<string, Omit<Objection, 'text'>> = {
    [other]: { kind: 'controller', about: 'a' },
    [reworded]: { kind: 'controller', about: 'a' },
    [rolling]: { kind: 'rollout', about: 'a' },
    [unread]: { kind: 'unread', about: '' },
    [oldCrd]: { kind: 'old-crd', about: '' },
  };
  const objectionOf = (text: string): Objection => ({
    ...(known[text] ?? { kind: 'controller', about: 'b' }),
    text,
  });

  /** A cluster with one ConfigMap, and objections or none. */
  function installation(record = 'sluice/sluice-log') {
    const writes: KubeRequest[] = [];
    const data: Record<string, unknown> = {};
    const state = { data, objection: '', refusal: '', failures: 0, fails: '' };
    const request = async (asked: KubeRequest): Promise<KubeAnswer> => {
      if (asked.method === state.fails && state.failures-- > 0) {
        if (state.fails === 'PATCH') throw new StaleWriter('another replica leads');
        return { ...answer(500), message: 'etcd has no leader' };
      }
      if (asked.method === 'PATCH') {
        writes.push(asked);
        for (const [key, value] of Object.entries((asked.body as { data: object }).data))
          if (value === null) delete data[key];
          else data[key] = value;
      }
      return asked.path.includes('/configmaps/') ? answer(200, { data }) : answer(404);
    };
    const lines: string[] = [];
    const logger = { ...quiet, warn: (line: string) => lines.push(line) } as unknown as Logger;
    let first: FirstWrite;
    let onLook = (): void => undefined;
    const found = {
      paths: [],
      objections: () => {
        onLook();
        return state.objection.split('; ').filter(Boolean).map(objectionOf);
      },
      refusals: () => [state.refusal].filter(Boolean),
    };
    /** Lets the service run for one look at the cluster, with the restart that this may cause. */
    const run = async (): Promise<string> => {
      const stop = new AbortController();
      let looks = 0;
      let hold = first.hold;
      onLook = () => {
        if (++looks < 2) return;
        hold = first.hold;
        stop.abort();
      };
      const watching = first.watch(stop.signal).next();
      // Without a takeover it does not look again, and has nothing to save.
      if (first.hold?.until === 'confirmation' || first.checks().length === 0)
        setImmediate(() => stop.abort());
      const error = await watching.catch((thrown: unknown) => thrown);
      onLook = () => undefined;
      await first.check(forever);
      if (error instanceof StaleWriter) return `restart: ${first.hold?.because ?? 'writes'}`;
      return hold?.because ?? '';
    };
    const start = async (way = 'ask', mode: 'enforce' | 'shadow' = 'enforce'): Promise<string> => {
      first = new FirstWrite({ mode, way, record, everyMs: 1 }, { request }, found, logger);
      await first.check(forever);
      return run();
    };
    const meet = (objection: string): Promise<string> => {
      state.objection = objection;
      return run();
    };
    return { state, writes, lines, start, meet, checks: () => first.checks() };
  }

  it('waits for a confirmation, even after a restart', async () => {
    const { state, writes, start, checks } = installation();
    state.objection = other;
    assert.equal(await start(), other);
    assert.equal(await start(), other);
    assert.deepEqual(writes, []);
    assert.deepEqual([checks()[0]?.ok, checks()[0]?.needsPerson], [false, true]);
    assert.equal(await start('confirmed'), '');
  });

  it('is recorded once, with what was confirmed', async () => {
    const { state, writes, start } = installation();
    state.objection = other;
    assert.equal(await start('confirmed'), '');
    assert.equal(await start('confirmed'), '');
    assert.equal(writes.length, 1);
    assert.equal(await start(), '');
  });

  it('keeps a confirmation when a later release words the objection differently', async () => {
    const { state, start } = installation();
    state.objection = other;
    await start('confirmed');
    assert.match(String(state.data['accepted']), /"objections":\["controller\/a"\]/);
    state.objection = reworded;
    assert.equal(await start('confirmed'), '');
  });

  it('is recorded later if recording fails at first', async () => {
    const { state, start } = installation();
    Object.assign(state, { fails: 'PATCH', failures: 1, objection: other });
    assert.equal(await start('confirmed'), '');
    assert.equal(await start(), '');
  });

  it('waits for the API server, and logs that once', async () => {
    const { state, lines, start } = installation();
    Object.assign(state, { fails: 'GET', failures: 2 });
    assert.equal(await start(), '');
    assert.equal(lines.length, 1, lines.join());
  });

  for (const way of ['ask', 'confirmed'])
    it(`stops at a new objection, also after a restart, until it has gone (${way})`, async () => {
      const { start, meet } = installation();
      await start(way);
      assert.equal(await meet(other), `restart: ${other}`);
      assert.equal(await start(way), other);
      assert.equal(await meet(rolling), rolling);
      assert.equal(await meet(''), 'restart: writes');
    });

  it('stops without a ConfigMap, too', async () => {
    const { start, meet } = installation('');
    await start('confirmed');
    assert.equal(await meet(other), `restart: ${other}`);
  });

  it('takes a confirmed objection that went and came back for a new one', async () => {
    const { state, start, meet } = installation();
    state.objection = other;
    await start('confirmed');
    assert.equal(await meet(`${other}; a third`), 'restart: a third');
    assert.equal(await meet(''), 'restart: writes');
    assert.equal(await meet(other), `restart: ${other}`);
  });

  it('does not stop for a rollout, an old CRD, or because it cannot look', async () => {
    const { state, start, meet, checks } = installation();
    state.objection = other;
    await start('confirmed');
    assert.equal(await meet(unread), '');
    assert.equal(checks()[0]?.ok, false);
    assert.equal(await meet(other), '');
    assert.equal(await meet(rolling), '');
    assert.equal(checks()[0]?.ok, true);
    assert.equal(await meet(oldCrd), '');
    assert.equal(checks()[0]?.ok, false);
  });

  it('accepts a new confirmation after ask', async () => {
    const { state, start } = installation();
    await start('confirmed');
    state.objection = other;
    assert.equal(await start('ask'), other);
    assert.equal(await start('confirmed'), '');
  });

  for (const way of ['confirmed', 'pools'])
    it(`cannot be confirmed against a refusal (${way})`, async () => {
      const { state, writes, start, meet } = installation();
      state.refusal = 'impossible';
      assert.equal(await start(way), 'impossible');
      assert.deepEqual(writes, []);
      state.refusal = '';
      assert.equal(await meet(''), 'restart: writes');
    });

  for (const data of [{ log: '{"marks":{}}' }, { enforces: 'true' }])
    it(`goes on after a release that recorded ${JSON.stringify(data)}`, async () => {
      const { state, start, meet } = installation();
      Object.assign(state.data, data);
      state.objection = other;
      assert.equal(await start(), '');
      state.data['log'] = '{"checkpoints":{}}';
      assert.equal(await start(), '');
      assert.equal(await meet('a third'), 'restart: a third');
    });

  it('counts neither writes of BGP objects alone, nor those before shadow mode', async () => {
    const { state, start } = installation();
    state.objection = other;
    state.data['log'] = '{"checkpoints":{}}';
    assert.equal(await start(), other);
    state.data['log'] = '{"marks":{}}';
    await start('ask', 'shadow');
    assert.equal(await start(), other);
  });

  it('needs a confirmation again after shadow mode or pools', async () => {
    for (const [way, mode] of [
      ['ask', 'shadow'],
      ['pools', 'enforce'],
    ] as const) {
      const { state, start } = installation();
      await start();
      await start(way, mode);
      state.objection = other;
      assert.equal(await start(), other);
    }
  });
});
