/** How fast claims become Ready, compared with what the API server can write. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { property } from '../../core/json.ts';
import { CLAIMS, NAMESPACES } from '../../core/kinds.ts';
import { conditionsOf } from '../../core/kube-object.ts';
import { claimObject, claimsIn, rangeObject, ranges } from '../../dev/cluster/claim-objects.ts';
import { assignable, egressIPs } from '../../dev/cluster/objects.ts';
import { openSystem, type System } from '../../dev/cluster/system.ts';
import { type KubeObject, untilChanged, Watched } from '../../dev/cluster/watched.ts';
import { namespaceObject } from '../servers/cluster/tenants.ts';
import { count } from '../e2e/settings.ts';
import { tenantAt } from './cluster.ts';
import { costOf, each, median, range, timed } from './measure.ts';
import type { Row } from './row.ts';

const [FEW, MANY] = [1_000, 10_000];
const SINGLES = 9;
const NODES = 20;
/** Single rounds differ by half, and both ratios rest on them. */
const ROUNDS = Math.max(3, count('ROUNDS', 5, 1, 99));
/** The aim is 2. Medians reach 1.9 to 2.1. */
const API_SERVER_TIMES = 2.5;
/** Only ends a run that hangs; the limits are in the rows. */
const DEADLINE_MS = 900_000;

/** Each claim has the name of its namespace. */
interface Scene {
  readonly system: System;
  readonly claims: Watched<KubeObject>;
}

interface Round {
  readonly singles: readonly number[];
  readonly ms: number;
  readonly apiServerMs: number;
}

export async function benchClaims(): Promise<readonly Row[]> {
  const rounds: Round[] = [];
  const playUpTo = async (total: number): Promise<void> => {
    while (rounds.length < total) rounds.push(await withScene(FEW + SINGLES, playRound));
  };
  // The speed of a shared machine drifts, so the long run lies between the short ones.
  await playUpTo(ROUNDS / 2);
  const manyMs = await withScene(MANY, (scene) => timeClaims(scene, range(MANY).map(tenantAt)));
  await playUpTo(ROUNDS);
  const singles = rounds.flatMap((round) => round.singles);
  const fewMs = median(rounds.map(({ ms }) => ms));
  const ratio = median(rounds.map(({ ms, apiServerMs }) => ms / apiServerMs));
  const one = 'one claim is Ready';
  return [
    { name: `${one}, median of ${singles.length}`, value: median(singles), unit: 'ms' },
    { name: `${one}, worst`, value: Math.max(...singles), unit: 'ms', limit: 1_000 },
    { name: `${FEW} claims are Ready, median of ${ROUNDS}`, value: fewMs, unit: 'ms' },
    { name: `${FEW} claims, API server = 1`, value: ratio, unit: '', limit: API_SERVER_TIMES },
    { name: `${MANY} claims are Ready`, value: manyMs, unit: 'ms' },
    { name: `${MANY} claims, ${FEW} claims = 1`, value: manyMs / fewMs, unit: '', limit: 12 },
  ];
}

async function playRound(scene: Scene): Promise<Round> {
  const singles: number[] = [];
  for (const index of range(SINGLES)) {
    singles.push(await timeClaims(scene, [tenantAt(FEW + index)]));
    await scene.system.untilIdle(300);
  }
  const ms = await timeClaims(scene, range(FEW).map(tenantAt));
  const apiServerMs = await timeSameWrites(scene);
  console.error(`the same writes without Sluice: ${Math.round(apiServerMs)} ms`);
  return { singles, ms, apiServerMs };
}

async function withScene<T>(namespaces: number, work: (scene: Scene) => Promise<T>): Promise<T> {
  const env = { SLUICE_CLAIMS: 'on' };
  const system = await openSystem({ natsServers: 3, asAdministrator: true, env });
  const claims = new Watched(system.plane, CLAIMS);
  try {
    await claims.start();
    for (const index of range(NODES))
      await system.node(`worker-${index}`, { labels: { [assignable]: '' } });
    await system.post(ranges, rangeObject('dmz', ['10.0.64.0/18']));
    await each(range(namespaces), (index) =>
      system.post(NAMESPACES, namespaceObject(tenantAt(index), {})),
    );
    await system.untilIdle(3_000);
    return await work({ system, claims });
  } finally {
    claims.stop();
    await system.stop();
  }
}

const createClaim = (system: System, namespace: string, name = namespace): Promise<void> =>
  system.post(claimsIn(namespace), claimObject(namespace, name, { range: 'dmz' }));

/** From the first request until a watch shows the last one as Ready. */
async function timeClaims({ system, claims }: Scene, names: readonly string[]): Promise<number> {
  const waiting = new Set(names);
  let read = claims.history.length;
  const areReady = (): boolean => {
    for (const { object } of claims.history.slice(read)) {
      const ready = conditionsOf(property(object, 'status')).find(({ type }) => type === 'Ready');
      if (ready?.status === 'True') waiting.delete(object.metadata.name);
    }
    read = claims.history.length;
    return waiting.size === 0;
  };
  const writes = (): number =>
    claims.history.length + system.egressIPs.history.length + system.events.history.length;
  const before = writes();
  const processes = [...system.services.all, ...system.plane.children].filter(
    ({ pid }) => pid !== 0,
  );
  const cpuMs = processes.map(({ pid }) => costOf(pid).cpuMs);
  const ms = await timed(async () => {
    await each(names, (name) => createClaim(system, name));
    const snapshot = (): string => `${waiting.size} are not`;
    await untilChanged([claims], 'all claims are Ready', areReady, {
      withinMs: DEADLINE_MS,
      snapshot,
    });
  });
  const used = processes.map(
    ({ name, pid }, at) => `${name} ${costOf(pid).cpuMs - (cpuMs[at] ?? 0)}`,
  );
  const took = `${Math.round(ms)} ms, ${writes() - before} writes`;
  if (names.length > 1)
    console.error(`${names.length} claims: ${took}; CPU ms: ${used.join(', ')}`);
  return ms;
}

/** Without Sluice, the five writes of a claim: it, its EgressIP, both statuses, its annotations. */
async function timeSameWrites({ system, claims }: Scene): Promise<number> {
  await system.services.stop();
  await sleep(1_000);
  return timed(() =>
    each(range(FEW).map(tenantAt), async (namespace) => {
      const model = system.egressIPs.objects.get(`claim.${namespace}.${namespace}`);
      assert.ok(model);
      const { metadata, spec, status } = model;
      const name = `claim.${namespace}.copy`;
      const copy = {
        apiVersion: 'k8s.ovn.org/v1',
        kind: 'EgressIP',
        metadata: { name, labels: metadata.labels },
        spec,
      };
      await createClaim(system, namespace, 'copy');
      assert.equal((await system.api.call('POST', egressIPs, copy)).status, 201);
      await system.api.patch(`${egressIPs}/${name}`, {
        metadata: { annotations: metadata.annotations },
        status,
      });
      const ready = property(claims.objects.get(namespace), 'status');
      await system.api.patch(`${claimsIn(namespace)}/copy/status`, { status: ready });
      const annotations = property(claims.objects.get(namespace), 'metadata', 'annotations');
      await system.api.patch(`${claimsIn(namespace)}/copy`, { metadata: { annotations } });
    }),
  );
}
