/** What the benches for Azure and Google Cloud share: the config, and the way to the emulator. */
import type { Login, Transport } from '../../../adapters/cloud/json-client.ts';
import type { AwsScope, BgpConfig } from '../../../core/events/bgp.ts';
import type { Clock } from '../../../core/ports.ts';
import type { Reply, Request } from '../../../dev/emulators/https.ts';
import { givenAws } from '../bgp/givens.ts';
import { config, seen, synced } from './cluster.ts';
import { SyncBench } from './sync-bench.ts';

export const MINUTE = 60_000;

interface Emulator {
  readonly tokens: Set<string>;
  serve(request: Request): Reply;
}

export abstract class JsonBench extends SyncBench {
  config: BgpConfig;
  /** Called before and after each call takes effect; what it throws cuts the connection. */
  onCall: (moment: 'before' | 'after', method: string) => void = () => {};
  /** Replaces the text of replies. */
  garble: (text: string, url: string) => string = (text) => text;

  constructor(scope: Pick<AwsScope, 'region' | 'routeServerIDs'> & Partial<AwsScope>) {
    super();
    this.config = config([], { aws: { ...givenAws, ...scope } });
    this.observe(...synced, seen(this.config));
  }

  edit(given: Partial<BgpConfig>): void {
    this.config = { ...this.config, ...given, generation: this.config.generation + 1 };
    this.observe(seen(this.config));
  }

  get phase(): string | undefined {
    return this.last('AwsDecided')?.phase;
  }

  get isReleased(): boolean {
    return this.last('AwsDecided')?.released === true;
  }

  protected wiringTo(emulator: Emulator): { clock: Clock; login: Login; transport: Transport } {
    let token = '';
    return {
      clock: this.clock,
      login: {
        forget: () => void emulator.tokens.add((token = `token ${this.clock.nowMs()}`)),
        token: async () => token,
      },
      transport: async (request, signal) => {
        await this.clock.sleep(20, signal);
        this.onCall('before', request.method);
        const { body, ...reply } = emulator.serve(request);
        this.onCall('after', request.method);
        return { ...reply, text: this.garble(JSON.stringify(body) ?? '', request.url) };
      },
    };
  }
}
