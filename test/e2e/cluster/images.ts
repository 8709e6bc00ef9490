/** Builds the images and hands them to the nodes, without a registry. podman caches the layers. */
import fs from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { parseYaml } from '../../../adapters/yaml.ts';
import { repository } from '../../../dev/controlplane/go-module.ts';
import { findTools } from '../../../dev/controlplane/tools.ts';
import { baseImage } from '../../release/base-image.ts';
import { podman } from '../../release/containers.ts';
import { joining } from './cgroups.ts';
import { type Cluster, hub } from './cluster.ts';
import { pauseImage } from './node-files.ts';
import { importImages } from './power.ts';
import { pathOf } from './programs.ts';
import { output, succeeds } from './shell.ts';

export interface Build {
  /** For `image.repository`. */
  readonly image: string;
  readonly chart: string;
}

export const workTree: Build = { image: 'localhost/sluice', chart: 'helm/sluice' };

const builtWorkTree = 'localhost/sluice-test:e2e';

/** Builds the work tree or a commit. Pods that start afterwards run the new image. */
export async function loadSluice(cluster: Cluster, commit?: string): Promise<Build> {
  const { source, image } =
    commit === undefined ? { source: repository, ...workTree } : await checkOut(cluster, commit);
  const chart = join(source, workTree.chart);
  const read = (file: string): unknown => parseYaml(fs.readFileSync(join(chart, file), 'utf8'));
  const { appVersion } = read('Chart.yaml') as { appVersion: string };
  const { nats } = read('values.yaml') as { nats: { image: { repository: string; tag: string } } };
  const built = commit === undefined ? builtWorkTree : `${builtWorkTree}-commit`;
  const packages = join(homedir(), '.npm');
  const build = ['sh', join(source, 'tools/image.sh'), built, `--volume=${packages}:${packages}`];
  await output([...joining(cluster.cgroupOf(hub)), ...build], {
    env: { ...process.env, BUILDER: podman, NODE_IMAGE: baseImage() },
  });
  await deliver(cluster, built, `${image}:${appVersion}`);

  const server = (await findTools(['nats-server'])).get('nats-server') ?? '';
  const own = `localhost/sluice-test-nats:${/v[\w.-]+$/m.exec(await output([server, '-v']))?.[0]}`;
  await busyboxImage(cluster, own, ['nats-server'], server);
  await deliver(cluster, own, `${nats.image.repository}:${nats.image.tag}`);
  if (commit === undefined) await installCommandLine(cluster);
  return { image, chart };
}

/** Hands the image of the work tree to the nodes again, as another version. */
export const retagSluice = (cluster: Cluster, version: string): Promise<void> =>
  deliver(cluster, builtWorkTree, `${workTree.image}:${version}`);

export async function loadPause(cluster: Cluster): Promise<void> {
  await busyboxImage(cluster, pauseImage, ['sleep', '3650d']);
  await deliver(cluster, pauseImage, pauseImage);
}

/** An image with a shell and the curl of this machine. */
export async function loadCurl(cluster: Cluster, name: string): Promise<void> {
  const [own, curl] = ['localhost/sluice-test-curl:1', '/usr/bin/curl'];
  for (const [library] of (await output(['ldd', curl])).matchAll(/\/\S+/g))
    fs.cpSync(fs.realpathSync(library), cluster.path('image-curl', library));
  await busyboxImage(cluster, own, ['curl'], curl);
  await deliver(cluster, own, name);
}

async function checkOut(
  cluster: Cluster,
  commit: string,
): Promise<{ source: string; image: string }> {
  const id = (await output(['git', 'rev-parse', '--short', `${commit}^{commit}`])).trim();
  const source = cluster.path(id);
  fs.mkdirSync(source, { recursive: true });
  await output(['git', 'archive', `--output=${source}.tar`, id]);
  await output(['tar', '-xf', `${source}.tar`, '-C', source]);
  if (!fs.existsSync(join(source, 'tools/image.sh'))) addBuildScript(source);
  return { source, image: `${workTree.image}-${id}` };
}

/** The first release could use neither another base image nor npm's settings of this machine. */
function addBuildScript(source: string): void {
  fs.cpSync(join(repository, 'tools/image.sh'), join(source, 'tools/image.sh'));
  const file = join(source, 'Dockerfile');
  const settings = '--mount=type=secret,id=npmrc NPM_CONFIG_USERCONFIG=/run/secrets/npmrc';
  const text = fs.readFileSync(file, 'utf8').replace(/^FROM node:\S+/gm, 'FROM $NODE_IMAGE');
  fs.writeFileSync(file, `ARG NODE_IMAGE\n${text.replace('RUN npm', `RUN ${settings} npm`)}`);
}

/** Bundled as in a release, so that it starts as fast. */
async function installCommandLine(cluster: Cluster): Promise<void> {
  await output(['sh', 'tools/bundle.sh', cluster.path('bundle')]);
  const script = `#!/bin/sh\nexec node '${cluster.path('bundle/bin/sluice.mjs')}' "$@"\n`;
  fs.chmodSync(cluster.write('bin/sluice', script), 0o700);
}

/** An image with a shell, like one from Alpine. `program` becomes the first word of `command`. */
async function busyboxImage(
  cluster: Cluster,
  name: string,
  command: readonly [string, ...string[]],
  program?: string,
): Promise<void> {
  if (await succeeds(output([podman, 'image', 'exists', name]))) return;
  const root = cluster.path(`image-${command[0]}`);
  fs.cpSync(pathOf('busybox') ?? 'busybox', join(root, 'bin/busybox'));
  if (program !== undefined)
    fs.cpSync(program, join(root, 'usr/local/bin', command[0]), { dereference: true });
  await output(['chroot', root, '/bin/busybox', '--install', '-s', '/bin'], { env: cluster.env });
  await output(['tar', '-cf', `${root}.tar`, '-C', root, '.']);
  const settings = ['ENV PATH=/usr/local/bin:/bin', `CMD ${JSON.stringify(command)}`];
  await output([podman, 'import', ...settings.map((s) => `--change=${s}`), `${root}.tar`, name]);
}

/** A node that is off imports the image when it starts. */
async function deliver(cluster: Cluster, image: string, name: string): Promise<void> {
  const file = `${name.replace(/\W/g, '-')}.tar`;
  fs.rmSync(cluster.path(file), { force: true });
  const save = [podman, 'push', '--quiet', image, `docker-archive:${cluster.path(file)}:${name}`];
  await output([...joining(cluster.cgroupOf(hub)), ...save]);
  const deliveries = cluster.nodes.map(async ({ name: node }) => {
    fs.rmSync(cluster.path(node, file), { force: true });
    fs.linkSync(cluster.path(file), cluster.path(node, file));
    if (cluster.initOf(node) !== undefined) await importImages(cluster, node);
  });
  await Promise.all(deliveries);
  fs.rmSync(cluster.path(file));
}
