/** A password must also be changed at the neighbors, by an administrator and node by node. */
import { PASSWORD_SECRET } from '../../../core/annotations.ts';
import { parseFrrSpec } from '../../../core/routing/frr-spec.ts';
import { isTakenOver } from '../groups/zones.ts';
import type { Draft } from './draft.ts';
import type { Scene } from './scene.ts';
import type { Target } from './targets.ts';

const secretsOf = ({ spec }: Draft): readonly string[] =>
  parseFrrSpec(spec).neighbors.map(({ passwordSecret }) => passwordSecret);

export const changesPassword = ({ config }: Scene, objects: readonly Draft[]): boolean =>
  objects.flatMap(secretsOf).some((name) => name !== (config.passwordSecret ?? ''));

/** A config from before Sluice lacks the annotation, which is no wish to remove the password. */
export function adoptedPassword(
  scene: Scene,
  node: string,
  targets: readonly Target[],
): string | undefined {
  if (scene.config.passwordSecret !== undefined) return undefined;
  // A node in its turn must be able to follow an undo.
  if (scene.turnOf(node) !== undefined) return undefined;
  const secret = scene
    .objectsOf(node)
    .filter((draft) => targets.some(({ group }) => isTakenOver(group, draft)))
    .flatMap(secretsOf)
    .find(Boolean);
  const remedy = `set the annotation ${PASSWORD_SECRET} to that name, or to "" for no password`;
  return secret && `the adopted sessions of ${node} use the Secret ${secret}; ${remedy}`;
}

/** Says what the neighbors of a node in its turn must change; undefined = the password stays. */
export function passwordAdvice(scene: Scene, node: string): string | undefined {
  if (!changesPassword(scene, scene.originsOf(node))) return undefined;
  const { passwordSecret } = scene.config;
  const secret = `${scene.state.frrNamespace}/${passwordSecret}`;
  const password = passwordSecret ? `the password of the Secret ${secret}` : 'no password';
  return `the neighbors of ${node} must now have ${password} for this node`;
}
