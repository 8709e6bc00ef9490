/** The logins of the clouds in the chart, and the examples and commands of their guides. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../dev/controlplane/go-module.ts';
import { asArgs, chart, helm3, objectsIn, Rendered } from '../../dev/controlplane/helm.ts';
import { documented } from '../e2e/documented.ts';

const SCC = '--api-versions=security.openshift.io/v1';
const MANAGED = '--api-versions=managed.openshift.io/v1alpha1';

/** Renders the command of a guide that contains the words. */
async function renderedBy(guide: string, words: string, ...flags: string[]): Promise<Rendered> {
  const [program, verb, ...args] = documented(`docs/guide/${guide}.md`, words).split(/[\s\\]+/);
  assert.deepEqual([program, verb], ['helm', 'install']);
  const given = args.map((arg) => (arg === 'helm/sluice' ? chart : arg));
  const { status, out, err } = await (await helm3()).run(['template', ...given, SCC, ...flags]);
  assert.equal(status, 0, err);
  return new Rendered(objectsIn(out));
}

describe('the guide', () => {
  for (const guide of ['azure', 'google-cloud'])
    it(`${guide}.md links to the example that test/servers applies`, () => {
      const text = readFileSync(join(repository, 'docs/guide', `${guide}.md`), 'utf8');
      assert.ok(text.includes(`](../../examples/${guide}.yaml)`));
    });

  for (const [guide, words, variable, flags] of [
    ['azure', 'awsSync.azure.clientID', 'AZURE_FEDERATED_TOKEN_FILE', []],
    ['azure', 'awsSync.credentialsRequest', 'AZURE_CREDENTIALS_FOLDER', []],
    ['google-cloud', 'awsSync.gcp.provider', 'GOOGLE_APPLICATION_CREDENTIALS', [MANAGED]],
    ['rosa', 'awsSync.roleArn', 'AWS_WEB_IDENTITY_TOKEN_FILE', [MANAGED]],
  ] as const)
    it(`${guide}.md installs with ${words}, and gives aws-sync a login`, async () => {
      const rendered = await renderedBy(guide, words, ...flags);
      const pod = rendered.one('Deployment', 'sluice-aws-sync').spec.template.spec;
      const [{ env, volumeMounts }] = pod.containers;
      const { value } = env.find(({ name }: { name: string }) => name === variable);
      assert.ok(value.startsWith(volumeMounts.at(-1).mountPath), value);
      assert.equal(pod.securityContext.runAsUser, undefined);
    });
});

describe('the permission to turn off the source/destination check', () => {
  const ACTION = 'ec2:ModifyNetworkInterfaceAttribute';
  const expected = ['instance/*', 'network-interface/*'];
  const typesOf = (arns: string[]) => arns.map((arn) => arn.replace(/.*:/, '')).toSorted();

  it('covers interfaces and their instances in the guide', () => {
    const text = readFileSync(join(repository, 'docs/guide/aws.md'), 'utf8');
    const policies = [...text.matchAll(/```json\n([^`]*)```/g)].map(([, json = '']) =>
      JSON.parse(json),
    );
    const statements = policies.flatMap(({ Statement }) => Statement);
    const allowing = statements.filter(({ Action }) => Action.includes(ACTION));
    assert.deepEqual(typesOf(allowing.flatMap(({ Resource }) => Resource)), expected);
  });

  it('covers them in the CredentialsRequest', async () => {
    const rendered = await (await helm3()).objects({ 'awsSync.credentialsRequest': 'aws' });
    const { providerSpec } = rendered.one('CredentialsRequest', 'sluice-sluice').spec;
    const allowing = providerSpec.statementEntries.filter(({ action }: { action: string[] }) =>
      action.includes(ACTION),
    );
    assert.deepEqual(
      typesOf(allowing.map(({ resource }: { resource: string }) => resource)),
      expected,
    );
  });
});

describe('a CredentialsRequest', () => {
  for (const cloud of ['aws', 'azure', 'gcp']) {
    const values = { 'awsSync.credentialsRequest': cloud };

    it(`for ${cloud} is outside the namespace that counts for the cluster operator`, async () => {
      const rendered = await (await helm3()).objects(values);
      const { metadata } = rendered.one('CredentialsRequest', 'sluice-sluice');
      assert.equal(metadata.namespace, 'sluice');
    });

    it(`for ${cloud} is refused on ROSA and OpenShift Dedicated`, async () => {
      const { status, err } = await (await helm3()).run([
        'template',
        chart,
        MANAGED,
        ...asArgs(values),
      ]);
      assert.equal(status, 1);
      assert.match(err, /do not let you make a CredentialsRequest.*awsSync\.roleArn/);
    });
  }
});
