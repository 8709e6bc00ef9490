/** The requests of a login library go the way of calls, and their errors keep their words. */
import { isObject, parseJson } from '../../core/json.ts';
import { within } from '../deadline.ts';
import { CallFailed } from './call-failed.ts';
import { failed } from './json-client.ts';
import { type HttpReply, type HttpRequest, Network, networkFailure } from './network.ts';

const ACTION = 'login';
/** A call has 30 s, and a request that outlives it would hold up all later ones. */
const REQUEST_MS = 10_000;

export class LoginRequests {
  /** Why the last request got no answer of a login server. The libraries hide that. */
  failure: CallFailed | undefined;
  readonly #network = new Network();

  /** @throws CallFailed */
  async send(request: HttpRequest): Promise<HttpReply> {
    const prefix = `the login at ${new URL(request.url).host} failed: `;
    try {
      const reply = await this.#send(request, prefix);
      this.failure = undefined;
      return reply;
    } catch (error) {
      this.failure = error instanceof CallFailed ? error : networkFailure(error, ACTION, prefix);
      throw this.failure;
    }
  }

  async #send(request: HttpRequest, prefix: string): Promise<HttpReply> {
    // No secret travels in the clear, and no library reaches a metadata service.
    if (!request.url.startsWith('https://'))
      throw failed('configuration', ACTION, 'InvalidEnvironment', `${prefix}it is not HTTPS`);
    const reply = await within(REQUEST_MS, new AbortController().signal, (signal) =>
      this.#network.send(request, signal),
    );
    const { status, text } = reply;
    if (status >= 500 || status === 429)
      throw failed('network', ACTION, 'LoginFailed', `${prefix}the reply has the status ${status}`);
    if (isObject(parseJson(text))) return reply;
    const message = `${prefix}the reply is not JSON: check the endpoint and the proxy`;
    throw failed('network', ACTION, 'UnexpectedReply', message);
  }
}
