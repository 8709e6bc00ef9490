/** The cluster manager for a test: a stand-in, or the real program that OVNKUBE names. */
import type { BuiltInSettings } from '../emulators/built-in/controller.ts';
import { type Release, releaseOf } from '../emulators/built-in/releases.ts';
import type { ControlPlane } from '../controlplane/controlplane.ts';
import { ClusterManager } from '../emulators/built-in-controller.ts';
import { openOvnk, type OvnkDouble } from '../emulators/ovnk/ovnk.ts';
import {
  egressFlags,
  type EgressIPController,
  OVNKUBE,
  Ovnkube,
  routingFlags,
  testedRelease,
} from './program.ts';

const release = testedRelease();

/** Where releases differ, the contract asks this. */
export const tested: Release = releaseOf(release);

/** For the titles of tests. */
export const whichManager: string = OVNKUBE === '' ? 'the stand-in' : 'the real cluster manager';

/** It does not run yet. `path` = a kubeconfig file. */
export function egressIPController(
  plane: ControlPlane,
  path: string,
  settings: BuiltInSettings,
): EgressIPController {
  if (OVNKUBE === '') return new ClusterManager(path, { release, ...settings });
  return new Ovnkube(plane, path, egressFlags(settings));
}

export type RoutingController = OvnkDouble & Pick<EgressIPController, 'logTail'>;

/** Serves networks and RouteAdvertisements in a cluster with only IPv4, with all known faults. */
export async function openRoutingController(
  plane: ControlPlane,
  features: 'on' | 'off' = 'on',
): Promise<RoutingController> {
  if (OVNKUBE === '' && features === 'off')
    return { stop: () => Promise.resolve(), logTail: () => '' };
  const options = { missesRemovedLabels: tested.missesRemovedLabels, release };
  if (OVNKUBE === '') return { ...openOvnk(plane, options), logTail: () => '' };
  // Up to 1.3, RouteAdvertisements never start without the EgressIP controller.
  const needed = release >= '1.4' ? [] : egressFlags({ probing: 'off' });
  const program = new Ovnkube(
    plane,
    plane.builtInKubeconfig,
    features === 'on' ? [...routingFlags, ...needed] : [],
  );
  try {
    await program.restart();
    return program;
  } catch (error) {
    await program.stop();
    throw error;
  }
}
