/** The tools that apply files to a real API server, and `plan` without an installation. */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DUMP_ADVICE } from '../../../cli/shared/direct/advice.ts';
import type { ControlPlane } from '../../../dev/controlplane/controlplane.ts';
import { helms, run } from '../../../dev/controlplane/helm.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { ask } from '../../cli/direct/ask.ts';
import type { Manifest } from '../advice/site.ts';
import { syncWithFlux } from './flux.ts';

export type Apply = (objects: readonly Manifest[], release: string) => Promise<unknown>;

export interface Appliers {
  /** Returns the path of the file. */
  readonly written: (name: string, objects: readonly Manifest[]) => string;
  readonly kubectl: (...words: string[]) => Promise<string>;
  readonly byHand: Apply;
  readonly withKubectl: (...flags: string[]) => Apply;
  /** Helm 3 patches, and Helm 4 applies on the server. */
  readonly withHelm: (name: string, ...flags: string[]) => Apply;
  readonly withFlux: Apply;
  /** The JSON and the exit code with `--direct`, and with the dump that the command asks for. */
  readonly plansWithoutLog: (
    objects: readonly Manifest[],
    more?: { readonly flags?: readonly string[]; readonly kinds?: string },
  ) => Promise<Manifest[]>;
}

/** `plane` is a function, because the tests are declared before their servers start. */
export function appliersOn(plane: () => ControlPlane): Appliers {
  const written: Appliers['written'] = (name, objects) => {
    const path = join(plane().folder, name);
    writeFileSync(path, objects.map((one) => `---\n${JSON.stringify(one)}\n`).join(''));
    return path;
  };

  const kubectl: Appliers['kubectl'] = async (...words) => {
    const { kubeconfig, folder } = plane();
    const program = (await findTools(['kubectl'])).get('kubectl') ?? '';
    const common = ['--kubeconfig', kubeconfig, '--cache-dir', join(folder, 'cache')];
    const { status, out, err } = await run(program, [...common, ...words]);
    assert.equal(status, 0, err);
    return out;
  };

  const withHelm: Appliers['withHelm'] =
    (name, ...flags) =>
    async (objects, release) => {
      const helm = (await helms()).find((one) => one.name === name) ?? assert.fail(name);
      const { folder, kubeconfig } = plane();
      mkdirSync(join(folder, 'chart/templates'), { recursive: true });
      written('chart/Chart.yaml', [{ apiVersion: 'v2', name: 'tenant', version: '1.0.0' }]);
      written('chart/templates/objects.yaml', objects);
      const words = ['upgrade', '--install', release, join(folder, 'chart'), ...flags];
      const { status, err } = await helm.run(words, { KUBECONFIG: kubeconfig });
      assert.equal(status, 0, err);
    };

  const plansWithoutLog: Appliers['plansWithoutLog'] = async (objects, more = {}) => {
    const { folder, kubeconfig } = plane();
    const [verb = '', usual, ...format] = (DUMP_ADVICE.split('kubectl ')[1] ?? '').split(' ');
    const kinds = [usual, more.kinds].filter(Boolean).join(',');
    const dump = join(folder, 'dump.yaml');
    writeFileSync(dump, await kubectl(verb, kinds, ...format));
    const file = written('planned.yaml', objects);
    const words = ['plan', '-o', 'json', '-f', file, ...(more.flags ?? [])];
    const answers = [
      await ask([...words, '--direct', '--kubeconfig', kubeconfig]),
      await ask([...words, '--from', dump]),
    ];
    return answers.map(({ code, out, err }) => ({ code, ...JSON.parse(out || assert.fail(err)) }));
  };

  return {
    written,
    kubectl,
    byHand: (objects) => kubectl('create', '-f', written('created.yaml', objects)),
    withKubectl:
      (...flags) =>
      (objects) =>
        kubectl('apply', '--validate=false', ...flags, '-f', written('applied.yaml', objects)),
    withHelm,
    withFlux: (objects, release) => syncWithFlux(plane(), objects, release),
    plansWithoutLog,
  };
}
