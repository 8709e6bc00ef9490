/** An error that is explained to the user in one sentence, with an exit code. */

/**
 * `notFine`: the answer is bad news; `outdated`: it is good news, but a component is down; `usage`:
 * wrong options; `unavailable`: no log or cluster.
 */
export const exit = { fine: 0, notFine: 1, outdated: 3, usage: 64, unavailable: 69 } as const;

export class Failure extends Error {
  override readonly name = 'Failure';
  readonly exitCode: number;
  /** The message without the advice. */
  readonly problem: string;

  /** The message is one line; the name of the program is put before it. */
  constructor(exitCode: number, problem: string, advice = '') {
    super(advice === '' ? problem : `${problem}. ${advice}`);
    this.exitCode = exitCode;
    this.problem = problem;
  }
}

/** For a question about BGP routing, of which the log then knows nothing current. */
export const bgpIsOff = (exitCode: number): Failure =>
  new Failure(exitCode, 'BGP routing is switched off', 'To use it, upgrade with bgp.enabled=true');
