/** Whether the certificate of NATS ends soon. After that, no component can connect again. */
import type { NatsLog } from '../../adapters/nats/log.ts';
import { type Finding, ok, warning } from '../../analysis/check.ts';
import { EXPIRES_SOON_MS } from '../../analysis/webhook.ts';

export async function certificateFindings(
  log: Pick<NatsLog, 'certificateEndMs'>,
  nowMs: number,
): Promise<readonly Finding[]> {
  if (log.certificateEndMs === undefined) return [];
  const check = 'NATS certificate';
  try {
    const endMs = await log.certificateEndMs();
    const day = new Date(endMs).toISOString().slice(0, 10);
    if (endMs - nowMs >= EXPIRES_SOON_MS) return [ok(check, `valid until ${day}`)];
    const advice = 'replace it, or its authority if that ends first (docs/operate/maintenance.md)';
    return [warning(check, `it expires on ${day}`, advice)];
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return [{ check, state: 'unknown', detail: `no server has shown it: ${why}`, advice: '' }];
  }
}
