/** `sluice run`: checks what it is given, before any component starts. */
import type { Options } from '../../adapters/command-line.ts';
import { sentenceOf } from '../../adapters/kubernetes/api.ts';
import { textOf } from '../../core/json.ts';
import { clusterOf } from '../../runtime/cluster.ts';
import { type Config, ConfigError, readConfig } from '../../runtime/config/config.ts';
import { exit, Failure } from '../shared/failure.ts';
import type { Terminal } from '../shared/terminal.ts';
import { runAll } from './all.ts';
import { freePort } from './child.ts';
import { components, runComponent } from './component.ts';
import type { LocalNatsOptions } from './local-nats.ts';

export async function run(
  name: string | undefined,
  options: Options,
  terminal: Terminal,
): Promise<number> {
  const component = components.find((one) => one === name);
  if (component !== name)
    throw new Failure(exit.usage, `no component "${name}"; use ${components.join(', ')}`);
  const file = textOf(options['kubeconfig']);
  const env: Terminal['env'] = { ...terminal.env, ...(file !== '' && { KUBECONFIG: file }) };
  const local = localNatsOf(options, component === undefined && !env['NATS_URL']);
  const config = configOf(env);
  if (component === undefined || component === 'watcher' || component === 'publisher')
    await checkKubeconfig(config);
  if (component === undefined) {
    await runAll(local, { ...terminal, env });
    return exit.fine;
  }
  // Unlike pods, the components on one machine cannot all have the same port.
  const port = env['SLUICE_HEALTH_PORT'] ? config.healthPort : 0;
  if (port !== 0) await freePort(port, 'SLUICE_HEALTH_PORT');
  Object.assign(process.env, env, { SLUICE_HEALTH_PORT: String(port) });
  return runComponent(component, terminal.signal);
}

function localNatsOf(
  { natsPort, store }: Options,
  isNeeded: boolean,
): LocalNatsOptions | undefined {
  if (!isNeeded) {
    if (natsPort === undefined && store === undefined) return undefined;
    throw new Failure(exit.usage, '--nats-port and --store go with no component and no NATS_URL');
  }
  const port = textOf(natsPort ?? '4222');
  if (!/^\d+$/.test(port) || Number(port) > 65_535)
    throw new Failure(exit.usage, `--nats-port is "${port}", allowed: 0 to 65535`);
  return { port: Number(port), store: textOf(store) };
}

function configOf(env: Terminal['env']): Config {
  try {
    return readConfig(env);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new Failure(exit.usage, `invalid settings: ${error.problems.join('; ')}`);
  }
}

/** Sends no request: the components wait for a server that does not answer. */
async function checkKubeconfig(config: Config): Promise<void> {
  try {
    await (await clusterOf(config, () => {})).close();
  } catch (error) {
    const advice = 'Set KUBECONFIG or --kubeconfig';
    throw new Failure(exit.unavailable, `no cluster to run for: ${sentenceOf(error)}. ${advice}`);
  }
}
