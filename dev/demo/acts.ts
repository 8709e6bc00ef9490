/** The parts of the demo on one control plane, with the same components and one tail. */
import type { Aws } from '../emulators/aws/open.ts';
import { followSpeakers } from '../emulators/aws/speakers.ts';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import type { Services } from '../controlplane/services.ts';
import { openFrr } from '../emulators/frrk8s/daemon.ts';
import { openOvnk } from '../emulators/ovnk/ovnk.ts';
import { findGround } from '../labs/bgp/ground.ts';
import { region, replaceNode } from './aws.ts';
import { advertise } from './bgp.ts';
import type { DemoCluster } from './cluster.ts';
import { openRouters } from './routers.ts';
import { bgpStatus, heading, note, type Step } from './screen.ts';
import { runNodeSteps } from './steps.ts';

export interface Stage {
  readonly plane: ControlPlane;
  readonly cluster: DemoCluster;
  readonly services: Services;
  readonly aws: Aws;
  /** For `sluice`. */
  readonly env: NodeJS.ProcessEnv;
  readonly step: Step;
}

/** Runs the parts. Throws if an expected change does not happen. */
export async function playAll(stage: Stage): Promise<void> {
  await runNodeSteps(stage.cluster, stage.services, stage.step, stage.env);
  await bgpPart(stage);
  await awsPart(stage);
}

async function bgpPart({ plane, env, step }: Stage): Promise<void> {
  heading('A pod network, advertised over BGP');
  // This may build frr-k8s. Beside a compiler, OVN would lose packets.
  const routers = await openRouters(plane, await findGround());
  note(`The routers: ${routers.what}.`);
  try {
    await advertise(plane, routers, step, (theirs) => show(theirs, env));
  } finally {
    await routers.stop();
  }
}

async function awsPart({ plane, aws, env, step }: Stage): Promise<void> {
  heading('A pod network, advertised to a Route Server in an emulated AWS');
  const frr = await openFrr(plane, { reloadMs: 500, pollMs: 200 });
  const ovnk = openOvnk(plane);
  const stop = await followSpeakers(plane, aws, region);
  try {
    await replaceNode(plane.api, aws, frr, step, () => show('', env));
  } finally {
    stop();
    await ovnk.stop();
    await frr.stop();
  }
}

/** Prints the state of the neighbors, and `sluice status` below. */
async function show(theirs: string, env: NodeJS.ProcessEnv): Promise<void> {
  const tables = [theirs, await bgpStatus(env)].filter((table) => table !== '');
  console.log(`\n${tables.join('\n\n')}`);
}
