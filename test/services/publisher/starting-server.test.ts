/** A starting API server forbids everything for a moment. */
import assert from 'node:assert/strict';
import { allowingForStarts } from '../../../services/publisher/adapters/starting-server.ts';
import { getRequest } from '../../../services/publisher/reconcile/requests.ts';
import { answer } from './harness.ts';

const noRole = answer(403, {}, 'leases "a" is forbidden: User "publisher" cannot get resource');
const early = answer(403, {}, 'egressips "a" is forbidden: not yet ready to handle request');
const webhook = answer(403, {}, 'admission webhook "a" denied the request');
const [ok, notReady] = [answer(200, {}), answer(500, {})];

describe('the answer of an API server', () => {
  for (const [title, answers, status] of [
    ['is "unavailable" if it forbids a request and is not ready', [noRole, notReady], 503],
    ['is "unavailable" if it forbids the question for readiness, too', [noRole, noRole], 503],
    ['is "unavailable" if its admission is not ready', [early, notReady], 503],
    ['is the second one if it has become ready meanwhile', [noRole, ok, ok], 200],
    ['is "forbidden" if it is ready and forbids the request again', [noRole, ok, noRole], 403],
    ['is "forbidden" at once if a webhook refuses', [webhook], 403],
  ] as const)
    it(title, async () => {
      const paths: string[] = [];
      const cluster = allowingForStarts({
        request: async ({ path }, _signal) => answers[paths.push(path) - 1] ?? assert.fail(path),
      });
      const given = await cluster.request(getRequest('/a'), new AbortController().signal);
      assert.equal(given.status, status);
      assert.deepEqual(paths, ['/a', '/readyz?exclude=shutdown', '/a'].slice(0, answers.length));
    });
});
