/**
 * The identity of Sluice in AWS (package `@aws-sdk/client-sts`): the one call that needs no
 * permission.
 */
import type { STSClientConfig } from '@aws-sdk/client-sts';
import { orAborted, within } from '../deadline.ts';
import type { Connection } from './ec2.ts';
import { beforeParsing, checkReply, transportOf } from './transport.ts';

/**
 * Resolves when the credentials are valid; rejects with the SDK's own error. The region selects a
 * regional endpoint. The answer is not used, as it contains an account id.
 */
export async function callerIdentity(connection: Connection, signal: AbortSignal): Promise<void> {
  const { STSClient, GetCallerIdentityCommand } = await import('@aws-sdk/client-sts');
  const client = new STSClient(configOf(connection));
  client.middlewareStack.add(checkReply, beforeParsing);
  try {
    await within(connection.requestTimeout, signal, (abortSignal) =>
      orAborted(client.send(new GetCallerIdentityCommand({}), { abortSignal }), abortSignal),
    );
  } finally {
    client.destroy();
  }
}

function configOf(connection: Connection): STSClientConfig {
  const { region, requestHandler, credentials, endpoint } = connection;
  return {
    region,
    maxAttempts: 1,
    requestHandler: requestHandler ?? transportOf(connection),
    ...(credentials !== undefined && { credentials }),
    ...(endpoint !== undefined && { endpoint }),
  };
}
