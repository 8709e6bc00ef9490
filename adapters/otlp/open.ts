/** OpenTelemetry traces, if `OTEL_…` names a collector (docs/operate/maintenance.md). */
import { type TraceSettings, traceSettings } from './settings.ts';
import type { Tracing } from './tracing.ts';

/** Undefined without an endpoint; then no package is loaded. */
export async function openTracing(
  env: Readonly<Record<string, string | undefined>>,
  service: string,
  reportFailure: (sentence: string) => void,
): Promise<Tracing | undefined> {
  const settings: TraceSettings | undefined = traceSettings(env, service);
  if (settings === undefined) return undefined;
  const { Tracing: Made } = await import('./tracing.ts');
  return new Made(settings, reportFailure);
}
