/** A replica loses one of its peers while the others keep theirs, or a rack loses power. */
import { setTimeout as sleep } from 'node:timers/promises';
import { eventually } from '../../dev/controlplane/wait.ts';
import type { Stage } from './harm.ts';
import { logsOf, type Replica, rolesOf, waiting, withReplicas } from './replicas.ts';
import { hosts } from './traffic.ts';

/** Longer than a leader needs to offer its lease, and than a standby must have been well. */
const NOTICED_MS = 7_000;

const untilPlaced = ({ site }: Stage, all: readonly Replica[], what: string) =>
  eventually(
    what,
    { ...waiting, detail: () => `: ${site.judge.unsettled().join()}${logsOf(all)}` },
    () => site.judge.unsettled().length === 0,
  );

/** One cut at a time. It lasts until a node has lost its addresses, and the right replica leads. */
export const cutEach = (stage: Stage, role: 'leader' | 'standby'): Promise<string> =>
  withReplicas(stage.site, async (all) => {
    const { site, draw } = stage;
    let slowestMs = 0;
    for (const { service, links } of all.filter((_, index) => index % 2 === 0))
      for (const peer of links.keys()) {
        const roles = await rolesOf(all, service.name);
        const what = `the ${role} of ${service.name} is cut from ${peer}`;
        const ways = roles[role].links.get(peer) ?? [];
        const items = [...site.judge.objects.values()].flatMap(({ status }) => status?.items ?? []);
        const beganMs = Date.now();
        for (const way of ways) way.cut();
        await site.traffic.lose(draw.one(items).node, draw);
        await untilPlaced(stage, all, `addresses move while ${what}`);
        const other = roles[role === 'leader' ? 'standby' : 'leader'].service;
        const leads = async () => (await other.role()) === 'leader';
        await eventually(`the other leads while ${what}`, waiting, leads);
        slowestMs = Math.max(slowestMs, Date.now() - beganMs);
        if (role === 'standby') await sleep(NOTICED_MS);
        for (const way of ways) way.repair();
        await sleep(NOTICED_MS);
        if (!(await leads())) stage.violations.push(`the leader changed again after ${what}`);
      }
    return `the slowest took ${(slowestMs / 1000).toFixed(1)} s`;
  });

/** Four of six nodes fall silent, and stay Ready. */
export const loseRack = (stage: Stage): Promise<string> =>
  withReplicas(stage.site, async (all) => {
    const { site, draw } = stage;
    await site.traffic.restoreAll(draw);
    await untilPlaced(stage, all, 'all addresses are assigned');
    // A host counts as silent only if it has answered before.
    await sleep(NOTICED_MS);
    const first = draw.between(0, 2);
    const rack = hosts.slice(first, first + 4);
    const ports = all.flatMap((one) => rack.flatMap((node) => one.ports.get(node) ?? []));
    const beganMs = Date.now();
    site.traffic.darken(rack);
    for (const port of ports) port.silence();
    try {
      await untilPlaced(stage, all, `the addresses have left ${rack.join()}`);
      return `moved after ${((Date.now() - beganMs) / 1000).toFixed(1)} s`;
    } finally {
      site.traffic.darken([]);
      for (const port of ports) port.revive();
    }
  });
