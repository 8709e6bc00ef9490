/** What each way reads of the cluster, and what it finds there. */
import type { Way } from '../../../core/ways.ts';
import { evidence, evidencePaths, managerPaths, objectionsOf } from '../report/objections.ts';
import {
  type Answers,
  labelPolicyPaths,
  labelPolicyRefusals,
  poolsPaths,
  poolsRefusals,
  takeOverRefusals,
} from '../report/refusals.ts';
import type { EvidenceSettings, Found } from '../state/standing.ts';

interface Evidence {
  readonly paths: readonly string[];
  readonly found: (answers: Answers, settings: EvidenceSettings, nowMs: number) => Found;
}

const byNeed: Readonly<Record<Way['needs'], Evidence>> = {
  'no-other-controller': {
    paths: evidencePaths,
    found: (answers, _, nowMs) => ({
      objections: objectionsOf(answers, nowMs),
      refusals: takeOverRefusals(answers),
    }),
  },
  'status-policy': {
    paths: [evidence.crd, ...managerPaths, ...poolsPaths],
    found: (answers, { platform }) => ({
      objections: [],
      refusals: poolsRefusals(answers, platform),
    }),
  },
  'label-policy': {
    paths: [...evidencePaths, ...labelPolicyPaths],
    found: (answers) => ({ objections: [], refusals: labelPolicyRefusals(answers) }),
  },
  nothing: {
    paths: evidencePaths,
    found: () => ({ objections: [], refusals: [] }),
  },
};

/** The chart installs the policy for the label together with the right. OLM cannot. */
export const needOf = ({ needs }: Way, { requiresPolicy }: EvidenceSettings): Way['needs'] =>
  needs === 'label-policy' && !requiresPolicy ? 'nothing' : needs;

export const evidenceOf = (way: Way, settings: EvidenceSettings): Evidence =>
  byNeed[needOf(way, settings)];
