/** What the judges allow frr-k8s. These are not the product's, so a slower product fails. */
import { POLL_MS } from '../../../dev/emulators/frrk8s/speaker.ts';

/** An overloaded node has loaded a change by then. */
export const SLOW_RELOAD_MS: number = 60_000;
/** Without an inquiry, the result of a change is reported by then. */
export const LATE_REPORT_MS: number = SLOW_RELOAD_MS + POLL_MS;
