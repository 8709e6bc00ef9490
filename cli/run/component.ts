/** Runs one component in this process. */
import type { ServiceName } from '../../core/events/event.ts';

/** Loading one runs it, until SIGTERM or SIGINT. */
const programs: Readonly<Record<ServiceName, () => Promise<unknown>>> = {
  watcher: () => import('../../services/watcher/main.ts'),
  assigner: () => import('../../services/assigner/main.ts'),
  'aws-sync': () => import('../../services/aws-sync/main.ts'),
  bgp: () => import('../../services/bgp/main.ts'),
  publisher: () => import('../../services/publisher/main.ts'),
};

export const components = Object.keys(programs) as readonly ServiceName[];

/** Returns the exit code. */
export async function runComponent(name: ServiceName, signal: AbortSignal): Promise<number> {
  // The component misses a signal that comes while it loads. Nor may it outlive `sluice run`.
  const isOrphan = (): boolean => process.send !== undefined && !process.connected;
  const reminder = setInterval(() => {
    if (signal.aborted || isOrphan()) process.emit('SIGTERM', 'SIGTERM');
  }, 500);
  try {
    await programs[name]();
    return Number(process.exitCode ?? 0);
  } finally {
    clearInterval(reminder);
  }
}
