/** EC2's API (package `@aws-sdk/client-ec2`): one call at a time, answers as plain values. */
import { existsSync } from 'node:fs';
import type { EC2Client, EC2ClientConfig } from '@aws-sdk/client-ec2';
import { StaleWriter } from '../../core/ports.ts';
import { orAborted, within } from '../deadline.ts';
import { beforeParsing, checkReply, transportOf } from './transport.ts';

/** All calls that Sluice makes; `docs/guide/aws.md` lists the same permissions. */
export const actions = [
  'DescribeRouteServers',
  'DescribeRouteServerEndpoints',
  'DescribeRouteServerPeers',
  'DescribeSubnets',
  'DescribeInstances',
  'GetRouteServerPropagations',
  'CreateRouteServerPeer',
  'DeleteRouteServerPeer',
  'CreateTags',
  'ModifyNetworkInterfaceAttribute',
] as const;
export type Ec2Action = (typeof actions)[number];

/** How the client connects to AWS; the environment of the SDK says the rest. */
export interface Connection {
  readonly region: string;
  /** In milliseconds, for a whole call and for its connection. */
  readonly requestTimeout: number;
  readonly connectionTimeout: number;
  /** For tests: serves requests without a socket. */
  readonly requestHandler?: EC2ClientConfig['requestHandler'];
  readonly credentials?: EC2ClientConfig['credentials'];
  readonly endpoint?: string;
  /** Called right before a call that changes something; default: always true. */
  readonly mayWrite?: (() => boolean) | undefined;
}

export interface Ec2 {
  /**
   * One attempt; rejects with the SDK's own error, or with StaleWriter when it would change
   * something and this replica may not write (`runtime/lease.ts`).
   */
  call(action: Ec2Action, input: object, signal: AbortSignal): Promise<unknown>;
  /** The same credentials for STS: a token is exchanged once, not twice. */
  readonly credentials: Connection['credentials'];
  close(): void;
}

/**
 * Opens a client. The package is large, so it is loaded only here. There is one attempt per call:
 * the SDK would repeat a create after a broken connection, and no client token would keep AWS from
 * creating a second peer.
 */
export async function openEc2(connection: Connection): Promise<Ec2> {
  const sdk = await import('@aws-sdk/client-ec2');
  const client = new sdk.EC2Client(configOf(connection));
  client.middlewareStack.add(checkReply, beforeParsing);
  fence(client, connection.mayWrite ?? (() => true));
  return {
    call: (action, input, signal) => {
      const Command = sdk[`${action}Command`] as unknown as new (of: object) => never;
      // The SDK's own limit begins after the credentials and ends with the headers.
      return within(connection.requestTimeout, signal, (bounded) =>
        orAborted(send(client, new Command(input), bounded), bounded),
      );
    },
    credentials: client.config.credentials,
    close: () => client.destroy(),
  };
}

/** After credentials and signature: the request is sent next. */
function fence(client: EC2Client, mayWrite: () => boolean): void {
  const isWrite = (name: string | undefined): boolean =>
    name !== undefined && !/^(Describe|Get)/.test(name);
  client.middlewareStack.add(
    (next, { commandName }) =>
      (request) => {
        if (isWrite(commandName) && !mayWrite())
          throw new StaleWriter('the lease ran out before AWS was asked to change something');
        return next(request);
      },
    { step: 'deserialize', priority: 'low', name: 'fence' },
  );
}

const send = (client: EC2Client, command: never, abortSignal: AbortSignal): Promise<unknown> =>
  client.send(command, { abortSignal }) as Promise<unknown>;

function configOf(connection: Connection): EC2ClientConfig & { readonly ignoreCache: boolean } {
  const { region, requestHandler, credentials, endpoint } = connection;
  return {
    region,
    maxAttempts: 1,
    // The SDK would keep the first reading of a file with credentials for the life of the process.
    ignoreCache: true,
    requestHandler: requestHandler ?? transportOf(connection),
    ...(credentials !== undefined && { credentials }),
    ...(endpoint !== undefined && { endpoint }),
  };
}

/**
 * Variables from which the SDK takes credentials; Kubernetes sets them only when a pod is created.
 */
const sources = [
  ['AWS_WEB_IDENTITY_TOKEN_FILE', 'AWS_ROLE_ARN'],
  ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY'],
  ['AWS_CONTAINER_CREDENTIALS_FULL_URI'],
  ['AWS_CONTAINER_CREDENTIALS_RELATIVE_URI'],
  ['AWS_PROFILE'],
] as const;

/**
 * The SDK also tries files in the home directory and the instance's metadata; these are not
 * expected here. The file of a mounted Secret may appear later.
 */
export const hasCredentials = (env: Readonly<Record<string, string | undefined>>): boolean =>
  ['AWS_SHARED_CREDENTIALS_FILE', 'AWS_CONFIG_FILE'].some((name) => existsSync(env[name] ?? '')) ||
  sources.some((names) => names.every((name) => (env[name] ?? '') !== ''));
