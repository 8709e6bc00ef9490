/** The Kubernetes API of a kubeconfig, with its contexts and plugins. */
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import type { Kubeconfig } from './kubeconfig/load.ts';

export type { Kubeconfig };

/** The files that kubectl would read: `$KUBECONFIG`, several joined by `:`, or `~/.kube/config`. */
export function kubeconfigFiles(given = process.env['KUBECONFIG'] ?? ''): readonly string[] {
  const files = given.split(delimiter).filter((file) => file !== '');
  const all = files.length > 0 ? files : [join(homedir(), '.kube', 'config')];
  return all.filter((file) => existsSync(file));
}

/**
 * Reads `file`, or without one those of `kubeconfigFiles`. Throws when there is no such file or
 * context, it has no cluster, or the login fails.
 */
export async function kubeconfig(file?: string, context?: string): Promise<Kubeconfig> {
  // A pod has no kubeconfig, and never loads the library.
  const { loadContext } = await import('./kubeconfig/load.ts');
  return loadContext(file === undefined ? kubeconfigFiles() : file.split(delimiter), context);
}
