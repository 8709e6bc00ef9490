/** An HTTPS agent that sends each request through the proxy, unless `NO_PROXY` excepts its host. */
import type { ClientRequest } from 'node:http';
import { Agent, type AgentOptions, type RequestOptions } from 'node:https';
import { isExcepted, type ProxyEnv } from '../proxy-variables.ts';

/** Node calls this method of an agent for each request, but its types leave it out. */
interface Dispatcher {
  addRequest(request: ClientRequest, options: RequestOptions): void;
}

export class RoutingAgent extends Agent implements Dispatcher {
  readonly #direct: Agent;
  readonly #proxied: Agent;
  readonly #noProxy: string;

  constructor(options: AgentOptions, proxyEnv: ProxyEnv) {
    super(options);
    this.#direct = new Agent(options);
    // Node gets the list too, because installations may rely on what only Node excepts: `a.b` for
    // the entry `.a.b`, and a range of addresses.
    this.#proxied = new Agent({ ...options, proxyEnv } as AgentOptions);
    this.#noProxy = proxyEnv.NO_PROXY;
  }

  addRequest(request: ClientRequest, options: RequestOptions): void {
    const isDirect = isExcepted(this.#noProxy, options.host ?? '', String(options.port));
    const agent = isDirect ? this.#direct : this.#proxied;
    (agent as Agent & Dispatcher).addRequest(request, options);
  }

  override destroy(): void {
    this.#direct.destroy();
    this.#proxied.destroy();
  }
}
