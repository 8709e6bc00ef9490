/** Tells a missing login from a missing right. After `oc logout`, the API server answers 403. */
import type { KubeAnswer } from '../../core/ports.ts';

/** The message of an answer to a person without a login. */
export const NOT_LOGGED_IN: string = 'nobody is logged in. Log in, for example with oc login';

/** The user whom the message of a 403 names. */
export const refusedUserIn = (message: string): string | undefined =>
  /User "([^"]+)"/.exec(message)?.[1];

/** Turns a 403 for the anonymous user into a 401, so that no command advises a grant for it. */
export const withMissingLogin = (answer: KubeAnswer): KubeAnswer =>
  answer.status === 403 && refusedUserIn(answer.message) === 'system:anonymous'
    ? { ...answer, status: 401, message: NOT_LOGGED_IN }
    : answer;
