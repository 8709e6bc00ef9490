/** The effects of faults that happen at a certain time. */
import { isObject, property } from '../../core/json.ts';
import { CLOUD_PRIVATE_IP_CONFIGS, EGRESSIPS, EVENTS } from '../../core/kinds.ts';
import type { Draw } from './draw.ts';
import { ETCD_RESTORE, NODE_LOSS, type TimedFault } from './faults.ts';
import { addresses, nodeNames } from './objects.ts';
import { partitionEffects } from './partitions.ts';
import { probeEffects } from './probe-effects.ts';
import { restoreEtcd } from './restores.ts';
import { routingEffects } from './routing/fault-effects.ts';
import { servicesOf } from './services.ts';
import type { Simulation } from './simulation.ts';

const effects: Readonly<Record<TimedFault, (state: Simulation, draw: Draw) => string>> = {
  ...routingEffects,
  'process killed': (state, draw) => state.processes.kill(draw.one(servicesOf(state.shape))),
  'process terminated': (state, draw) =>
    state.processes.terminate(draw.one(servicesOf(state.shape))),
  'process paused': (state, draw) =>
    state.processes.pause(draw.one(servicesOf(state.shape)), draw.between(1, 120) * 1_000),
  'clock jumps': (state, draw) =>
    state.processes.jump(draw.one(servicesOf(state.shape)), draw.between(-300, 300) * 1_000),
  'rival process': (state, draw) =>
    state.processes.rival(draw.one(servicesOf(state.shape)), draw.between(1, 90) * 1_000),
  'API server away': ({ server, scheduler, processes }, draw) => {
    const ms = draw.between(1, 60) * 1_000;
    server.awayUntilMs = scheduler.nowMs + ms;
    processes.cutWatches();
    return `${ms} ms`;
  },
  'API server in the past': ({ server, scheduler }, draw) => {
    const ms = draw.between(5, 60) * 1_000;
    server.frozen = { version: server.version, untilMs: scheduler.nowMs + ms };
    return `${ms} ms at ${server.version}`;
  },
  'history compacted': ({ server, processes }) => {
    server.compacted = server.version;
    processes.cutWatches();
    return String(server.compacted);
  },
  'kind not served': ({ server, scheduler, processes }, draw) => {
    server.setServed(EGRESSIPS, false);
    processes.cutWatches();
    const ms = draw.between(1, 20) * 1_000;
    scheduler.after(ms, undefined, 'served', () => server.setServed(EGRESSIPS, true));
    return `${ms} ms`;
  },
  'status subresource changes': ({ server }) => {
    server.statusSubresource = !server.statusSubresource;
    return String(server.statusSubresource);
  },
  'writes denied by a policy': (state, draw) =>
    refuse(state, draw, 403, "ValidatingAdmissionPolicy 'freeze' denied request: until Monday"),
  'webhook of all writes away': (state, draw) =>
    refuse(state, draw, 500, 'failed calling webhook "x.example.com": connection refused'),
  'log away': ({ log, scheduler }, draw) => {
    const ms = draw.between(1, 60) * 1_000;
    log.awayUntilMs = scheduler.nowMs + ms;
    return `${ms} ms`;
  },
  'log tail lost': ({ log, shape }, draw) => {
    const service = draw.one(servicesOf(shape));
    return `${log.loseTail(service, draw.between(1, 8))} of ${service}`;
  },
  'stream lost': ({ log, shape }, draw) => {
    const service = draw.one(servicesOf(shape));
    log.lose([service]);
    return service;
  },
  'all streams lost': ({ log }) => {
    log.lose();
    return 'all';
  },
  'reader starts anew': (state, draw) =>
    state.processes.cutReadings(draw.one(servicesOf(state.shape))),
  ...probeEffects,
  ...partitionEffects,
  [NODE_LOSS]: loseNode,
  [ETCD_RESTORE]: restoreEtcd,
  'status meddled with': ({ server, meddled, scheduler }, draw) => {
    const objects = server.list(EGRESSIPS);
    if (objects.length === 0) return '';
    const object = draw.one(objects);
    const items = draw.chance(0.3)
      ? []
      : [{ egressIP: draw.one(addresses), node: draw.one(nodeNames) }];
    server.set(EGRESSIPS, object.metadata.name, { ...object, status: { items } }, 'meddler');
    meddled.set(object.metadata.name, scheduler.nowMs);
    for (const { egressIP } of items) meddled.set(egressIP, scheduler.nowMs);
    return `${object.metadata.name} ${JSON.stringify(items)}`;
  },
  'cloud claim deleted by somebody': ({ server, meddled, scheduler }, draw) => {
    const claims = server.list(CLOUD_PRIVATE_IP_CONFIGS);
    if (claims.length === 0) return '';
    const { name } = draw.one(claims).metadata;
    const path = `${CLOUD_PRIVATE_IP_CONFIGS}/${name}`;
    server.serve({ method: 'DELETE', path, contentType: '', body: undefined }, 'meddler');
    meddled.set(name, scheduler.nowMs);
    return name;
  },
  'cloud drifts': ({ server, meddled, scheduler }, draw) => {
    const claims = server.list(CLOUD_PRIVATE_IP_CONFIGS);
    if (claims.length === 0) return '';
    const claim = draw.one(claims);
    const conditions = [
      { type: 'Assigned', status: 'False', message: 'somebody detached it', reason: 'Drift' },
    ];
    const status = isObject(claim['status']) ? claim['status'] : {};
    const node = property(status, 'node');
    const drifted = { ...claim, status: { ...(node === undefined ? {} : { node }), conditions } };
    server.set(CLOUD_PRIVATE_IP_CONFIGS, claim.metadata.name, drifted, 'cloud');
    meddled.set(claim.metadata.name, scheduler.nowMs);
    return claim.metadata.name;
  },
};

/**
 * Each service gets a standby. Later a node falls silent with some or all of the leaders, and NATS
 * takes as long to elect as the real one.
 */
function loseNode(state: Simulation, draw: Draw): string {
  const { processes, scheduler, ports, log, faults, shape } = state;
  const node = draw.one(nodeNames);
  const all = servicesOf(shape);
  const lost = draw.chance(0.5) ? all : draw.some(all);
  const afterMs = draw.between(500, 40_000);
  const electionMs = draw.chance(0.7) ? draw.between(4_000, 9_000) : 0;
  const ends = all.map((name) => processes.standBy(name));
  scheduler.after(afterMs, undefined, 'power loss', () => {
    if (faults.healed) return;
    ports.setReachable(node, false);
    log.awayUntilMs = Math.max(log.awayUntilMs, scheduler.nowMs + electionMs);
    for (const [index, name] of all.entries()) ends[index]?.(lost.includes(name));
  });
  return `${node} with [${lost.join()}] in ${afterMs} ms, election ${electionMs} ms`;
}

/** Refuses the writes of the services to one collection or to all. */
function refuse({ server, scheduler }: Simulation, draw: Draw, status: number, why: string) {
  const collection = draw.one([EGRESSIPS, EGRESSIPS, CLOUD_PRIVATE_IP_CONFIGS, EVENTS, '/apis/']);
  const ms = draw.between(1, 180) * 1_000;
  server.refusal = { collection, status, why, untilMs: scheduler.nowMs + ms };
  return `${status} for ${collection}, ${ms} ms`;
}

/** Returns a description; '' = it did not apply. */
export const strike = (blow: TimedFault, state: Simulation, draw: Draw): string =>
  effects[blow](state, draw);
