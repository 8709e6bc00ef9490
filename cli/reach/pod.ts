/** The life of the pod: its start, its log, and its removal. */
import { sleep } from '../../adapters/clock.ts';
import type { OpenCluster } from '../../adapters/kubernetes/cluster.ts';
import { listOf, property, textOf } from '../../core/json.ts';
import { NAMESPACES } from '../../core/kinds.ts';
import { conditionsOf } from '../../core/kube-object.ts';
import type { KubeAnswer, KubeObject } from '../../core/ports.ts';
import { exit, Failure } from '../shared/failure.ts';
import { interrupted } from '../shared/read.ts';
import type { Terminal } from '../shared/terminal.ts';
import { age } from '../shared/time.ts';
import { type JobPlan, jobOf } from './job.ts';
import { type Series, sampleIn } from './series.ts';
import { refused } from './subject.ts';

const POLL_MS = 500;
const SILENT_MS = 30_000;

/** Creates the Job, and deletes it whatever `use` does. Ctrl-C cuts off neither request. */
export async function withPod<T>(
  cluster: OpenCluster,
  plan: JobPlan,
  terminal: Terminal,
  use: (pod: KubeObject) => Promise<T>,
): Promise<T> {
  const jobs = `/apis/batch/v1/namespaces/${plan.namespace}/jobs`;
  const send = (method: 'POST' | 'DELETE', path: string, body: object): Promise<KubeAnswer> =>
    cluster.request(
      { method, path, body, contentType: 'application/json' },
      new AbortController().signal,
    );
  const made = await send('POST', jobs, jobOf(plan));
  try {
    if (made.status !== 201) throw refused(`create a Job in ${plan.namespace}`, made);
    return await use(await started(cluster, plan, terminal));
  } finally {
    if (made.status < 400 || made.status >= 500) {
      const gone = await send('DELETE', `${jobs}/${plan.name}`, {
        propagationPolicy: 'Background',
      });
      if (gone.message !== '' && gone.status !== 404)
        terminal.err(`WARNING  Job ${plan.name} is left, and ends by itself: ${gone.message}\n`);
    }
  }
}

async function started(
  cluster: OpenCluster,
  { name, namespace, startMs }: JobPlan,
  { nowMs, signal }: Terminal,
): Promise<KubeObject> {
  const [untilMs, within] = [nowMs() + startMs, `${NAMESPACES}/${namespace}`];
  const first = ({ body }: KubeAnswer): unknown => listOf(property(body, 'items'))[0];
  for (;;) {
    const answer = await cluster.get(`${within}/pods?labelSelector=job-name%3D${name}`, signal);
    if (answer.status === 403) throw refused('find the pod', answer);
    const pod = first(answer);
    if (property(pod, 'status', 'phase') === 'Running') return pod as KubeObject;
    const selector = `fieldSelector=involvedObject.name%3D${name},reason%3DFailedCreate`;
    const fatal = pod
      ? whyEnded(pod)
      : textOf(
          property(first(await cluster.get(`${within}/events?${selector}`, signal)), 'message'),
        );
    if (signal.aborted) throw interrupted();
    if (fatal !== '') throw new Failure(exit.unavailable, `the pod cannot run: ${fatal}`);
    if (nowMs() >= untilMs) {
      const [waiting] = conditionsOf(property(pod, 'status')).filter(
        ({ type }) => type === 'PodScheduled',
      );
      const why =
        answer.message || waiting?.message || (pod ? 'it is Pending' : 'the Job made none');
      throw new Failure(exit.unavailable, `the pod has not started in ${age(startMs)}: ${why}`);
    }
    await sleep(POLL_MS, signal);
  }
}

/** Why it will never run, or ''. */
function whyEnded(pod: unknown): string {
  const [container] = listOf(property(pod, 'status', 'containerStatuses'));
  const state =
    property(container, 'state', 'terminated') ??
    property(container, 'state', 'waiting') ??
    property(pod, 'status');
  const [reason = '', message] = ['reason', 'message'].map((key) => textOf(property(state, key)));
  const isOver =
    property(pod, 'status', 'phase') === 'Failed' || /Err|BackOff|Invalid/.test(reason);
  const advice = /Image/.test(reason) ? '. Name another with --image' : '';
  return isOver ? `${reason}: ${message?.trim()}${advice}` : '';
}

/** Reads the log into the series until they are complete. Returns why they are not, or ''. */
export async function follow(
  cluster: OpenCluster,
  path: string,
  series: ReadonlyMap<number, Series>,
  durationMs: number,
  { nowMs, signal }: Terminal,
): Promise<string> {
  let [last, newsMs] = ['', nowMs()];
  while (![...series.values()].every((one) => one.isComplete(durationMs))) {
    await sleep(POLL_MS, signal);
    const since = last && `&sinceTime=${encodeURIComponent(last.split(' ')[0] ?? '')}`;
    const query = `container=reach&timestamps=true&limitBytes=1000000${since}`;
    const answer = await cluster.get(`${path}/log?${query}`, signal);
    if (signal.aborted) return 'it was interrupted';
    if (answer.status === 403) throw refused('read the log of the pod', answer);
    if (answer.status === 404) return 'the pod was deleted';
    const lines = answer.status === 200 ? textOf(answer.body).split('\n').slice(0, -1) : [];
    for (const sample of lines.flatMap((line) => sampleIn(line) ?? []))
      series.get(sample.family)?.add(sample.number, sample);
    const newest = lines.at(-1) ?? last;
    if (newest !== last) [last, newsMs] = [newest, nowMs()];
    else {
      const ended = whyEnded((await cluster.get(path, signal)).body);
      if (ended !== '') return `the pod has ended (${ended})`;
      if (nowMs() - newsMs > SILENT_MS) return answer.message || 'the pod has stopped reporting';
    }
  }
  return '';
}
