/** `sluice check` tests that frr-k8s answers inquiries. */
import assert from 'node:assert/strict';
import { inquiryFindings } from '../../cli/check/inquiries.ts';
import { property } from '../../core/json.ts';
import type { KubeRequest } from '../../core/ports.ts';

interface Given {
  readonly silent?: readonly string[];
  readonly lacksRight?: 'the caller' | 'the publisher';
  readonly refusal?: string;
}

/** The user's interrupt ends the wait for a silent router. Returns the inquiries that are left. */
async function check({ silent = [], lacksRight, refusal }: Given) {
  const open = new Set<string>();
  const interrupt = new AbortController();
  const answer = (status: number, body = {}) => ({ status, body, message: refusal ?? '' });
  const nameIn = (path: string) => path.split('/').at(-1) ?? '';
  const request = async ({ method, path, body }: KubeRequest) => {
    if (method === 'DELETE') return answer(open.delete(nameIn(path)) ? 200 : 404);
    const who = path.endsWith('selfsubjectaccessreviews') ? 'the caller' : 'the publisher';
    if (path.endsWith('reviews')) return answer(201, { status: { allowed: who !== lacksRight } });
    const name = String(property(body, 'metadata', 'name'));
    if (silent.some((node) => name.endsWith(node))) open.add(name);
    return answer(refusal === undefined ? 201 : 403);
  };
  const get = async (path: string) => {
    if (path.includes('?'))
      return answer(200, { items: ['w1', 'w2'].map((node) => ({ status: { node } })) });
    if (!open.has(nameIn(path))) return answer(404);
    setImmediate(() => interrupt.abort());
    return answer(200);
  };
  const release = { name: 'sluice', namespace: 'sluice', pods: [] };
  const findings = await inquiryFindings(
    { request, get } as never,
    release as never,
    '',
    interrupt.signal,
  );
  return [findings.map(({ state, detail }) => `${state}: ${detail}`).join(), open.size] as const;
}

describe('the inquiries in sluice check', () => {
  const cases: Record<string, readonly [Given, RegExp]> = {
    'are ok if each router answers': [{}, /^ok: frr-k8s answers on w1, w2$/],
    'name a silent router': [{ silent: ['w2'] }, /^warning: .* on w2, so no drain or edit counts/],
    'name the effect if none answers': [{ silent: ['w1', 'w2'] }, /^warning: .* rely on reports/],
    'quote a rule that refuses them': [{ refusal: 'no!' }, /^warning: .* refused, .*: no!$/],
    "name the publisher's missing right": [
      { lacksRight: 'the publisher' },
      /^warning: the publisher/,
    ],
    'are left out for a reader': [{ lacksRight: 'the caller' }, /^$/],
  };
  for (const [title, [given, expected]] of Object.entries(cases))
    it(title, async () => {
      const [text, left] = await check(given);
      assert.match(text, expected);
      assert.equal(left, 0);
    });
});
