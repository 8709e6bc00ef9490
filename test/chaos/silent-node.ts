/** A node falls silent with all active replicas and the NATS server that leads all streams. */
import { join } from 'node:path';
import { openLog } from '../../adapters/nats/connect.ts';
import { eventually, MAX_WAIT_MS } from '../../dev/controlplane/wait.ts';
import { oneOf, type Stage } from './harm.ts';
import { type Site, streams } from './site.ts';

const waiting = { withinMs: MAX_WAIT_MS, everyMs: 50 };

/** Nothing of the node answers again before its addresses have moved. */
export async function silentNode(stage: Stage): Promise<string> {
  const { site, draw } = stage;
  const { judge, plane, services } = site;
  const server = oneOf(stage);
  const silent = [server.child, ...services];
  const place = { folder: join(plane.folder, 'standby') };
  const standbys = await site.newServices(
    services.map(({ name }) => name),
    place,
  );
  try {
    await standbys.ready(waiting.withinMs);
    await leadAllStreams(site, server.name);
    const items = [...judge.objects.values()].flatMap(({ status }) => status?.items ?? []);
    const { node } = draw.one(items);
    const beganMs = Date.now();
    for (const child of silent) child.freeze();
    await site.traffic.lose(node, draw);
    const detail = () => standbys.all.map((one) => `\n${one.name}:\n${one.logTail(6)}`).join('');
    await eventually(
      `the addresses have left ${node}`,
      { ...waiting, detail },
      () => judge.unsettled().length === 0,
    );
    return `moved after ${((Date.now() - beganMs) / 1000).toFixed(1)} s`;
  } finally {
    for (const child of silent) child.thaw();
    try {
      await site.settled(waiting.withinMs);
    } finally {
      await standbys.stop();
    }
  }
}

async function leadAllStreams({ nats }: Site, server: string): Promise<void> {
  const log = await openLog({ servers: nats.urls.split(','), name: 'chaos' });
  try {
    await eventually(`${server} leads all streams`, { ...waiting, everyMs: 500 }, async () => {
      await log.gatherLeaders(server).catch(() => []);
      const asked = [...streams, 'SLUICE_LEASE'].map((stream) => nats.ask(`STREAM.INFO.${stream}`));
      return (await Promise.all(asked)).every((answer) => answer?.cluster?.leader === server);
    });
  } finally {
    await log.close();
  }
}
