/** `environment.test.ts` runs these tests in the environment of a user who has real clouds. */
import assert from 'node:assert/strict';
import { GetCallerIdentityCommand, STSClient } from '@aws-sdk/client-sts';
import { kubeconfigFiles } from '../../../adapters/kubernetes/kubeconfig.ts';
import { run } from '../../../dev/controlplane/helm.ts';
import { openAws } from '../../../dev/emulators/aws/open.ts';
import { finish, start } from '../../cli/process.ts';

describe('a test', () => {
  it('reaches the emulator with its key, from a child that gets its variables', async () => {
    const aws = await openAws();
    const script = `import * as sts from '@aws-sdk/client-sts';
      await new sts.STSClient().send(new sts.GetCallerIdentityCommand());`;
    const env = { ...aws.env, NODE_USE_ENV_PROXY: '1' };
    const ran = await run(process.execPath, ['--eval', script], { env });
    await aws.close();
    assert.equal(ran.status, 0, ran.err);
  });

  it('finds no credentials in its own process', async () => {
    const sts = new STSClient({ region: 'us-east-1', endpoint: 'http://127.0.0.1:1' });
    const sent = sts.send(new GetCallerIdentityCommand());
    await assert.rejects(sent, { name: 'CredentialsProviderError' });
  });

  it('finds no cluster, in its own process or in a command', async () => {
    assert.deepEqual(kubeconfigFiles(), []);
    assert.match((await finish(start(['status', '--direct'], {}))).err, /kubeconfig/);
  });
});
