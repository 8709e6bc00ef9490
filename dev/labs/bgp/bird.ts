/** A neighbor that runs BIRD 2 with BFD and its default timers, so it waits after each error. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Box, startBox } from '../box.ts';
import { type Entrance, missingCommands } from '../namespaces.ts';
import { type Neighbor, type NeighborOptions, type NeighborSpec, newNeighbor } from './neighbor.ts';

/** Why this machine cannot run BIRD, or ''. */
export const birdObstacle = (): string =>
  missingCommands(['bird']) && 'BIRD is not installed; on Debian: apt-get install bird2';

export interface Bird extends Neighbor {
  /** Changes the ASN that it expects of all nodes, as an administrator does while it runs. */
  expectAsn(nodeAsn: number): Promise<void>;
}

export function newBird(ground: Entrance, spec: NeighborSpec, options: NeighborOptions): Bird {
  const { folder } = options;
  const config = join(folder, 'bird.conf');
  const socket = join(folder, 'bird.ctl');
  const boot = (): Promise<Box> => {
    mkdirSync(folder, { recursive: true });
    writeFileSync(config, configuration(spec, options));
    const bird = ['bird', '-f', '-c', config, '-s', socket];
    const script = [join(import.meta.dirname, 'plain.sh'), ...bird] as const;
    return startBox(ground, { name: spec.name, folder, script });
  };
  const neighbor = newNeighbor(spec, options, boot);
  const expectAsn = async (nodeAsn: number): Promise<void> => {
    writeFileSync(config, configuration(spec, { ...options, nodeAsn }));
    await neighbor.run('birdc', '-s', socket, 'configure');
  };
  return { ...neighbor, expectAsn };
}

function configuration({ address }: NeighborSpec, options: NeighborOptions): string {
  const { nodeAddresses, asn, nodeAsn, network } = options;
  const sessions = nodeAddresses.map(
    (node) => `protocol bgp {
  local ${address} as ${asn};
  neighbor ${node} as ${nodeAsn};
  bfd on;
  ipv4 { import all; export where source = RTS_STATIC; };
}`,
  );
  return `router id ${address};
log stderr all;
debug protocols { states, events };
protocol device {}
protocol bfd {}
protocol static { ipv4; route ${network} blackhole; }
protocol kernel { ipv4 { export where source = RTS_BGP; }; merge paths on; }
${sessions.join('\n')}
`;
}
