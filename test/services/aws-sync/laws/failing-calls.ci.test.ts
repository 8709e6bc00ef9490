/**
 * A law for all three clouds: with any one call failing for ever, the condition names it within two
 * minutes, the phase does not flap, and an hour brings at most 60 attempts for each object.
 */
import assert from 'node:assert/strict';
import { refusal as azureRefusal } from '../../../../dev/emulators/azure/azure.ts';
import { refusal as gcpRefusal } from '../../../../dev/emulators/gcp/conventions.ts';
import type { Reply, Request } from '../../../../dev/emulators/https.ts';
import { seeds } from '../../../seeds.ts';
import { AzureBench } from '../azure-bench.ts';
import { gone, scene } from '../cluster.ts';
import { GcpBench } from '../gcp-bench.ts';
import { MINUTE } from '../json-bench.ts';
import type { SyncBench } from '../sync-bench.ts';

const SENTENCE = 'The cloud says no today.';
const HOUR = 60 * MINUTE;

type Refusal = readonly [status: number, code: string];

/** A cloud with two router nodes. `calls` has the kind and the object of each call so far. */
interface Stage {
  readonly bench: SyncBench;
  readonly calls: { readonly kind: string; readonly object: string }[];
  readonly fail: (kind: string, refusal: Refusal) => void;
  readonly leaving: string;
}

function jsonStage(
  bench: SyncBench,
  emulator: { fault: (request: Request) => Reply | undefined },
  refusal: (status: number, code: string, message: string) => Reply,
): Stage {
  const calls: Stage['calls'] = [];
  let failing: readonly [string, Refusal] | undefined;
  emulator.fault = ({ method, url, body }) => {
    const { pathname, searchParams } = new URL(url);
    const kind = `${method} ${pathname.replaceAll(/[^/]*\d[^/]*$/g, 'NAME')}`;
    // A router or a spoke is patched for each peer, and a list has pages.
    calls.push({ kind, object: pathname + searchParams.get('$skiptoken') + JSON.stringify(body) });
    return kind === failing?.[0] ? refusal(...failing[1], SENTENCE) : undefined;
  };
  return { bench, calls, fail: (...given) => void (failing = given), leaving: 'worker-1' };
}

function awsStage(): Stage {
  const { bench } = scene({ size: { nodes: 2, zones: 1 } });
  const calls: Stage['calls'] = [];
  const fail: Stage['fail'] = (action, [status, code]) =>
    bench.aws.fault({ action, kind: 'error', status, code, message: SENTENCE, times: 1e6 });
  bench.network.onCall = (moment, kind) => {
    if (moment === 'before') calls.push({ kind, object: kind });
  };
  return { bench, calls, fail, leaving: 'worker-1' };
}

const clouds: Record<string, { open: () => Stage; refusals: readonly Refusal[] }> = {
  AWS: {
    open: awsStage,
    refusals: [
      [400, 'IncorrectState'],
      [403, 'UnauthorizedOperation'],
      [500, 'InternalError'],
      [503, 'RequestLimitExceeded'],
      [401, 'AuthFailure'],
    ],
  },
  Azure: {
    open: () => {
      const bench = new AzureBench(2);
      return jsonStage(bench, bench.azure, azureRefusal);
    },
    refusals: [
      [409, 'AnotherOperationInProgress'],
      [403, 'AuthorizationFailed'],
      [500, 'InternalServerError'],
      [429, 'TooManyRequests'],
      [400, 'InvalidRequest'],
    ],
  },
  'Google Cloud': {
    open: () => {
      const bench = new GcpBench(2);
      return jsonStage(bench, bench.gcp, gcpRefusal);
    },
    refusals: [
      [412, 'conditionNotMet'],
      [403, 'forbidden'],
      [503, 'backendError'],
      [429, 'RESOURCE_EXHAUSTED'],
      [400, 'invalid'],
    ],
  },
};

const decisionOf = ({ bench }: Stage) => bench.last('AwsDecided');
const isNamed = (stage: Stage): boolean =>
  decisionOf(stage)?.conditions.some(({ message }) => message.includes(SENTENCE)) === true;

/** Two nodes get their peers, and one leaves. It ends early when `isOver`. */
async function live(stage: Stage, isOver: () => boolean): Promise<void> {
  for (let seconds = 0; seconds < 1_200 && !isOver(); seconds += 5) {
    if (seconds === 600) stage.bench.observe(gone(stage.leaving));
    await stage.bench.run(5_000);
  }
}

async function check(stage: Stage, kind: string, refusal: Refusal): Promise<void> {
  const { bench, calls } = stage;
  const about = `${kind} with ${refusal.join(' ')}`;
  stage.fail(kind, refusal);
  await live(stage, () => calls.some((one) => one.kind === kind));
  await bench.run(115_000);
  // A call that only adds detail may fail without harm.
  const isHarmless = !isNamed(stage) && kind.startsWith('GET') && /operation/i.test(kind);
  if (!isHarmless) assert.ok(isNamed(stage), `${about}: ${JSON.stringify(decisionOf(stage))}`);
  if (isHarmless) await bench.run(10 * MINUTE);
  const [events, made, phase] = [bench.events.length, calls.length, decisionOf(stage)?.phase];
  if (isHarmless && !isNamed(stage)) assert.equal(phase, 'Ready', about);
  await bench.run(HOUR / 2);
  bench.restart();
  await bench.run(HOUR / 2);
  for (const { event } of bench.events.slice(events))
    if (event.kind === 'AwsDecided') assert.equal(event.phase, phase, about);
  const attempts = calls.slice(made).filter((one) => one.kind === kind);
  for (const [object, { length }] of Map.groupBy(attempts, (one) => one.object)) {
    // The calls of AWS are not told apart: it has four peers and two interfaces.
    const objects = /^(Create|Delete)/.test(object) ? 4 : object.startsWith('Modify') ? 2 : 1;
    assert.ok(length <= 60 * objects + 1, `${about}: ${length} attempts at ${object}`);
  }
}

for (const [name, { open, refusals }] of Object.entries(clouds))
  describe(`a call to ${name} that fails for ever`, () => {
    it('is named, leaves the phase steady, and is tried less and less often', async () => {
      const usual = open();
      await live(usual, () => false);
      const kinds = new Set(usual.calls.map(({ kind }) => kind));
      assert.ok(kinds.size >= 5, [...kinds].join());
      for (const [index, kind] of [...kinds].entries())
        for (let turn = 0; turn < Math.min(seeds(5), refusals.length); turn++)
          await check(open(), kind, refusals[(index + turn) % refusals.length] ?? assert.fail());
    });
  });
