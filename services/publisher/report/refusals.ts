/** Why a way cannot work in a cluster. No confirmation changes that (ADR 54). */
import { isCloud } from '../../../core/cloud-private-ip.ts';
import { property, textOf } from '../../../core/json.ts';
import { INFRASTRUCTURES } from '../../../core/kinds.ts';
import type { KubeAnswer } from '../../../core/ports.ts';

/** Why EgressIPs are not written in the mode `enforce`. */
export interface Hold {
  /** `repair`: writing resumes by itself when the cause has gone. */
  readonly until: 'confirmation' | 'repair';
  readonly because: string;
}

type Answers = ReadonlyMap<string, KubeAnswer>;

const POLICY = 'sluice-keeps-status';

export const infrastructurePath: string = `${INFRASTRUCTURES}/cluster`;

const pathsOf = (plural: string): readonly string[] =>
  ['v1', 'v1beta1'].map((one) => `/apis/admissionregistration.k8s.io/${one}/${plural}/${POLICY}`);

/** What keeps the writes of the built-in controller from taking effect, by kind. */
const guards: Readonly<Record<string, readonly string[]>> = {
  MutatingAdmissionPolicy: pathsOf('mutatingadmissionpolicies'),
  MutatingAdmissionPolicyBinding: pathsOf('mutatingadmissionpolicybindings'),
};

export const poolsPaths: readonly string[] = [infrastructurePath, ...Object.values(guards).flat()];

const statusOf = (answers: Answers): unknown =>
  property(answers.get(infrastructurePath)?.body, 'status');

/** `AWS`, `BareMetal`; '' outside OpenShift. */
export const platformIn = (answers: Answers): string =>
  textOf(property(statusOf(answers), 'platformStatus', 'type')) ||
  textOf(property(statusOf(answers), 'platform'));

export const isHosted = (answers: Answers): boolean =>
  property(statusOf(answers), 'controlPlaneTopology') === 'External';

export const takeOverRefusals = (answers: Answers): readonly string[] =>
  isHosted(answers)
    ? ['the control plane is hosted, so its EgressIP controller cannot be switched off: use assist']
    : [];

/** `configured` is SLUICE_PLATFORM_TYPE. */
export function poolsRefusals(answers: Answers, configured: string): readonly string[] {
  const platform = configured || platformIn(answers);
  if (isCloud(platform))
    return [`on ${platform} both controllers would write CloudPrivateIPConfigs: use assist`];
  const forbidden = poolsPaths.filter((path) => answers.get(path)?.status === 403);
  if (forbidden.length > 0) return [`not allowed to read ${forbidden.join(' and ')}`];
  return Object.entries(guards)
    .filter(([, paths]) => !paths.some((path) => answers.get(path)?.status === 200))
    .map(([kind]) => `the ${kind} ${POLICY} is missing`);
}
