/** The requests and limits of the pod, within the LimitRanges of its namespace. */
import { listOf, property, textOf } from '../../core/json.ts';

type Amounts = Readonly<Record<'cpu' | 'memory', string>>;

const MIB: number = 2 ** 20;
const factors: ReadonlyMap<string, number> = new Map([
  ['m', 0.001],
  ...['k', 'M', 'G', 'T', 'P', 'E'].map((unit, at) => [unit, 1000 ** (at + 1)] as const),
  ...['Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'].map((unit, at) => [unit, 1024 ** (at + 1)] as const),
]);

/** A quantity of Kubernetes in thousandths, or NaN. */
function thousandthsOf(quantity: unknown): number {
  const [, digits, unit] = /^([\d.]+(?:e-?\d+)?)([a-z]+)?$/i.exec(textOf(quantity)) ?? [];
  const factor = unit === undefined ? 1 : Number(factors.get(unit));
  return Math.round(Number(digits) * factor * 1000);
}

/** The amounts nearest to the usual ones, which are in thousandths. */
function fitted(
  rules: readonly unknown[],
  resource: string,
  usualRequest: number,
  usualLimit: number,
): { request: number; limit: number } {
  const bounds = (key: string): number[] =>
    rules.map((rule) => thousandthsOf(property(rule, key, resource))).filter((bound) => bound > 0);
  const limit = Math.min(Math.max(usualLimit, ...bounds('min')), ...bounds('max'));
  const byRatio = bounds('maxLimitRequestRatio').map((ratio) => Math.ceil((1000 * limit) / ratio));
  return { request: Math.min(limit, Math.max(usualRequest, ...bounds('min'), ...byRatio)), limit };
}

function memoryText(thousandths: number): string {
  const bytes = Math.ceil(thousandths / 1000);
  return bytes % MIB === 0 ? `${bytes / MIB}Mi` : String(bytes);
}

/** The pod has one container, so the rules for both apply to it. */
export function resourcesWithin(limitRanges: readonly unknown[]): {
  requests: Amounts;
  limits: Amounts;
} {
  const rules = limitRanges
    .flatMap((range) => listOf(property(range, 'spec', 'limits')))
    .filter((rule) => ['Pod', 'Container'].includes(textOf(property(rule, 'type'))));
  const cpu = fitted(rules, 'cpu', 100, 500);
  const memory = fitted(rules, 'memory', 64_000 * MIB, 128_000 * MIB);
  return {
    requests: { cpu: `${cpu.request}m`, memory: memoryText(memory.request) },
    limits: { cpu: `${cpu.limit}m`, memory: memoryText(memory.limit) },
  };
}
