/** The charts of earlier releases, from git. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';

/** Unpacks the chart of a commit below `folder`, and returns its path. */
export function chartOf(commit: string, folder: string): string {
  const chart = join(folder, commit);
  mkdirSync(chart, { recursive: true });
  const archive = ['archive', `--output=${chart}.tar`, `${commit}:helm/sluice`];
  execFileSync('git', archive, { cwd: repository });
  execFileSync('tar', ['-xf', `${chart}.tar`, '-C', chart]);
  return chart;
}
