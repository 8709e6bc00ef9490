/** The steps that complete an input. */
import { EGRESSIPS } from '../../../core/kinds.ts';

export const DUMP_ADVICE: string =
  'A dump needs: kubectl get nodes,egressips,namespaces -o yaml --show-managed-fields';

/** Only the API server's own list names its kind when it is empty. */
export const EMPTY_LIST_ADVICE: string =
  'If the cluster has no EgressIP, ' + `add a file from: kubectl get --raw ${EGRESSIPS}`;

export const NO_EGRESSIP_ADVICE: string = `${DUMP_ADVICE}. ${EMPTY_LIST_ADVICE}`;

export const egressIPGapText = (because: string, isLive: boolean): string =>
  `the result depends on the EgressIPs, which are unknown (${because}). ` +
  (isLive ? 'Check your rights: kubectl get egressips' : EMPTY_LIST_ADVICE);

export const namespaceAdvice = (name: string): string =>
  `With --from, add the output of oc adm inspect ns/${name}, ` +
  `or of kubectl get namespaces,pods -n ${name} -o yaml`;
