/** Tests that frr-k8s answers inquiries, on which drains and edits of routers rely (ADR 28). */
import { setTimeout as sleep } from 'node:timers/promises';
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { type Finding, ok, unread, warning } from '../../analysis/check.ts';
import { accessReviewOf, isAllowed } from '../../core/access-review.ts';
import { property, textOf } from '../../core/json.ts';
import { FRR_NAMESPACE, kinds, withFrrIn } from '../../core/kinds.ts';
import type { KubeAnswer, KubeObject } from '../../core/ports.ts';
import { inquiryOf, MAX_ANSWER_MS, MAX_INQUIRIES } from '../../core/routing/inquiries.ts';
import { list } from '../../core/sentences.ts';
import { type Release, userOf } from '../shared/release.ts';
import { listAll } from './list.ts';

const CHECK: string = 'inquiries';
const POLL_MS: number = 250;
const WITHOUT_ANSWERS: string = 'so drains and edits rely on reports that can be two minutes old';

/** The deletion of one of Sluice's own inquiries would count as an answer, so these differ. */
const nameOf = (node: string): string => `sluice-dev-check.${node}`;

/** An inquiry has no status, and so no node. */
const nodeOf = (report: KubeObject): string => textOf(property(report, 'status', 'node'));

/** There is no finding without sessions, or for a caller who may only read, as in `helm test`. */
export async function inquiryFindings(
  cluster: OpenCluster,
  release: Release,
  frrNamespace: string,
  signal: AbortSignal,
): Promise<readonly Finding[]> {
  const { collection, namespace } = withFrrIn(frrNamespace || FRR_NAMESPACE, kinds.BGPSessionState);
  const post = (path: string, body: object): Promise<KubeAnswer> =>
    cluster.request({ method: 'POST', path, contentType: 'application/json', body }, signal);
  const right = {
    verb: 'create',
    group: 'frrk8s.metallb.io',
    resource: 'bgpsessionstates',
    namespace,
  };
  const review = { kind: 'SelfSubjectAccessReview', spec: { resourceAttributes: right } };
  if (!isAllowed(await post('/apis/authorization.k8s.io/v1/selfsubjectaccessreviews', review)))
    return [];
  const { items, failure } = await listAll((path) => cluster.get(path, signal), collection, nodeOf);
  if (failure !== undefined) return [unread(CHECK, failure)];
  const reporting = items.filter((node) => node !== '');
  const nodes = [...new Set(reporting)].toSorted().slice(0, MAX_INQUIRIES);
  if (nodes.length === 0) return [];

  const publisher = accessReviewOf(userOf(release, 'publisher'), release.namespace, right);
  const reviewed = await cluster.request(publisher, signal);
  if (reviewed.status === 201 && !isAllowed(reviewed)) {
    const detail = `the publisher may not create bgpsessionstates, ${WITHOUT_ANSWERS}`;
    return [warning(CHECK, detail, `give it that right in ${namespace}`)];
  }
  const sent = await Promise.all(
    nodes.map((node) => post(collection, inquiryOf(nameOf(node), node))),
  );
  // Another check may have sent the same inquiry.
  const refusal = sent.find(({ status }) => status !== 201 && status !== 409);
  const silent = await silentAmong(cluster, collection, nodes, signal);
  if (refusal !== undefined) {
    const detail = `an inquiry is refused, ${WITHOUT_ANSWERS}: ${refusal.message}`;
    return [warning(CHECK, detail, 'exempt BGPSessionStates from that rule')];
  }
  if (silent.length === 0) return [ok(CHECK, `frr-k8s answers on ${list(nodes)}`)];
  const effect =
    silent.length < nodes.length ? 'so no drain or edit counts on it' : WITHOUT_ANSWERS;
  const detail = `frr-k8s does not answer on ${list(silent)}, ${effect}`;
  return [warning(CHECK, detail, 'if the node is up, check bgpd and frr-status in its pod')];
}

/** Waits until frr-k8s has deleted the inquiries, and deletes those that are left. */
async function silentAmong(
  cluster: OpenCluster,
  collection: string,
  nodes: readonly string[],
  signal: AbortSignal,
): Promise<readonly string[]> {
  const isAnswered = async (node: string): Promise<boolean> => {
    const path = `${collection}/${nameOf(node)}`;
    for (let waitedMs = 0; waitedMs < MAX_ANSWER_MS && !signal.aborted; waitedMs += POLL_MS) {
      if ((await cluster.get(path, signal)).status === 404) return true;
      await sleep(POLL_MS);
    }
    // An interrupt must not leave it behind.
    const deletion = { method: 'DELETE', path, contentType: 'application/json', body: {} } as const;
    await cluster.request(deletion, AbortSignal.timeout(MAX_ANSWER_MS));
    return false;
  };
  const answers = await Promise.all(nodes.map(isAnswered));
  return nodes.filter((_, index) => answers[index] !== true);
}
