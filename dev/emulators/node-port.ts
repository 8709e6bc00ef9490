/** The health port of a node on loopback, which can fall silent as if the node had lost power. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { HealthAgent } from './health-agent.ts';

const BACKLOG = 16;

/** Passes connections on to the agent, and ends with its standard input. */
const relay = `
  const net = require('node:net');
  const [host, port, agent] = process.argv.slice(1);
  net.createServer({ noDelay: true }, (outer) => {
    const inner = net.connect({ port: agent, host: '127.0.0.1', noDelay: true });
    for (const [from, to] of [[outer, inner], [inner, outer]])
      from.on('error', () => {}).on('close', () => to.destroy()).pipe(to);
  }).listen({ host, port, backlog: ${BACKLOG} }, () => console.log('listening'));
  process.stdin.resume().on('end', () => process.exit());`;

export class NodePort {
  readonly #host: string;
  readonly #port: number;
  readonly #child: ChildProcess;
  #queue: Socket[] = [];

  private constructor(host: string, port: number, child: ChildProcess) {
    this.#host = host;
    this.#port = port;
    this.#child = child;
  }

  /** `host` is an address on loopback. Many nodes may share one agent on 127.0.0.1. */
  static async open(host: string, port: number, agent: HealthAgent): Promise<NodePort> {
    const args = ['-e', relay, host, String(port), String(agent.port)];
    const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    await once(child.stdout, 'data');
    return new NodePort(host, port, child);
  }

  /** A stopped process answers nothing, and with a full accept queue the kernel drops each SYN. */
  silence(): void {
    this.#child.kill('SIGSTOP');
    this.#queue = Array.from({ length: 2 * BACKLOG }, () =>
      connect(this.#port, this.#host).on('error', () => undefined),
    );
  }

  revive(): void {
    for (const socket of this.#queue.splice(0)) socket.destroy();
    this.#child.kill('SIGCONT');
  }

  close(): void {
    this.revive();
    this.#child.kill('SIGKILL');
  }
}
