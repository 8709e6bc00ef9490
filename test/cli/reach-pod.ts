/** The pod that `sluice reach` would start. */
import { type JobPlan, jobOf } from '../../cli/reach/job.ts';

const plan: JobPlan = {
  ...{ name: 'a', namespace: 'shop', labels: {}, image: 'curl', urls: { 4: '', 6: '' } },
  ...{ startMs: 0, runMs: 2_000, node: '', avoided: [], limitRanges: [], user: 65_534 },
};
export const podOf = (more: Partial<JobPlan>) =>
  JSON.parse(JSON.stringify(jobOf({ ...plan, ...more }))).spec.template.spec;
