/** aws-sync with its real adapters before an emulated AWS, in virtual time. */
import { type AwsCloud, openAwsCloud } from '../../../adapters/aws/cloud.ts';
import type { Settings } from '../../../services/aws-sync/actions.ts';
import { newCloud } from '../../../dev/emulators/aws/cloud.ts';
import { AwsEmulator } from '../../../dev/emulators/aws/control.ts';
import type { CloudOptions, Key } from '../../../dev/emulators/aws/model.ts';
import type { RegionControl } from '../../../dev/emulators/aws/region.ts';
import { SyncBench } from './sync-bench.ts';
import { type Network, transportOf } from './transport.ts';

/** The process was killed: what it was doing is cut off, and it remembers nothing. */
export class Killed extends Error {}

export interface BenchOptions {
  readonly awsOptions?: Partial<CloudOptions>;
  readonly settings?: Partial<Settings>;
  readonly seed?: number;
}

export class AwsBench extends SyncBench {
  readonly aws: AwsEmulator;
  readonly region: RegionControl;
  readonly network: Network = { latencyMs: 20, isCut: false, onCall: () => {} };
  key: Key;
  /** The pod was given a login when it started. */
  hasLogin = true;

  constructor({ awsOptions = {}, settings = {}, seed = 1 }: BenchOptions = {}) {
    super(settings);
    this.aws = new AwsEmulator(newCloud(seed, awsOptions), () => this.clock.nowMs());
    this.region = this.aws.region('us-east-1');
    this.key = this.aws.key();
  }

  open(): AwsCloud {
    const requestHandler = transportOf(this.aws, this.clock, this.network);
    const credentials = async () => ({
      accessKeyId: this.key.id,
      secretAccessKey: this.key.secret,
      ...(this.key.sessionToken !== '' && { sessionToken: this.key.sessionToken }),
    });
    const none = (): Promise<never> =>
      Promise.reject(Object.assign(new Error('none'), { name: 'CredentialsProviderError' }));
    return openAwsCloud({
      clock: this.clock,
      random: () => 0.5,
      environment: this.hasLogin,
      connection: {
        requestHandler: requestHandler as never,
        credentials: this.hasLogin ? credentials : none,
      },
    });
  }
}
