/** The server's clock. That of the browser may be wrong, so it only measures what has passed. */

let contactMs: number = Date.now();
let offsetMs: number = 0;
let isStopped: boolean = false;

export const serverNowMs = (): number => (isStopped ? contactMs : Date.now() + offsetMs);

export function setClock(nowMs: number): void {
  [contactMs, offsetMs, isStopped] = [nowMs, nowMs - Date.now(), false];
}

/** The clock stands at the last contact until the next one. */
export function stopClock(): void {
  isStopped = true;
}
