/** BGP: the routers of each zone with their sessions, and the networks that are advertised. */
import { configTopic, idOf, routingTopic } from '../../../core/events/apis.ts';
import type { RoutingUpdate } from '../wire.ts';
import type { Go } from './data/place.ts';
import type { PlanAnswer } from './data/plan.ts';
import { useShortNames } from './short-names.ts';

type Config = NonNullable<RoutingUpdate['config']>;
type Session = Config['zones'][number]['sessions'][number];

interface Props {
  readonly routing: RoutingUpdate | null;
  readonly plan: PlanAnswer | undefined;
  readonly go: Go;
}

/** One line above the map, which may be many screens long. */
export function RoutingSummary({ routing }: Pick<Props, 'routing'>) {
  if (routing === null) return null;
  const { config, routings, summary } = routing;
  const isFine =
    config !== undefined && [config, ...routings].every(({ phase }) => phase === 'Ready');
  const show = (): void => document.querySelector('#routing')?.scrollIntoView();
  return (
    <p class="routing-summary">
      <button type="button" class="quiet" onClick={show}>
        BGP
      </button>{' '}
      <span class={isFine ? '' : 'bad'}>{summary}</span>
    </p>
  );
}

export function Routing({ routing, plan, go }: Props) {
  if (routing === null) return null;
  const { config, routings, sessionTexts } = routing;
  const drained = new Set(config?.drains?.map(({ node }) => node));
  const closing = new Set(plan?.routing?.sessions.map((one) => `${one.node} ${one.neighbor}`));
  return (
    <section class="routing" aria-labelledby="routing">
      <div class="bar">
        <h2 id="routing">BGP routing</h2>
        {config !== undefined && (
          <p>
            ASN {config.localASN}, <Phase phase={config.phase} />{' '}
            <button
              type="button"
              class="quiet"
              onClick={() => go({ on: `${configTopic(config)}/cluster` })}
            >
              Why?
            </button>
          </p>
        )}
      </div>
      <div class="groups">
        {config?.zones.map(({ zone, sessions }) => (
          <section class="group" key={zone} aria-label={`BGP in ${zone}`}>
            <h3>
              {zone} <span class="who">to ASN {asnsOf(sessions)}</span>
            </h3>
            <ul class="sessions">
              {sessions.map((one) => {
                const key = `${one.node} ${one.address}`;
                const isFine = one.state === 'established' || !config.sessionsReported;
                return (
                  <SessionRow
                    key={key}
                    session={one}
                    text={sessionTexts[key] ?? ''}
                    tone={
                      closing.has(key)
                        ? 'closes'
                        : !isFine
                          ? 'bad'
                          : drained.has(one.node)
                            ? 'mild'
                            : ''
                    }
                    go={go}
                  />
                );
              })}
            </ul>
          </section>
        ))}
        {routings.length > 0 && (
          <section class="group" aria-label="Networks">
            <h3>Networks</h3>
            <ul class="sessions">
              {routings.map(({ name, api, network, subnets, phase }) => (
                <li key={idOf({ name, api })}>
                  <button
                    type="button"
                    onClick={() => go({ on: `${routingTopic({ api })}/${name}` })}
                  >
                    {network}
                  </button>{' '}
                  <span class="ip">{subnets.join(', ')}</span> <Phase phase={phase} />
                </li>
              ))}
            </ul>
          </section>
        )}
      </div>
    </section>
  );
}

const asnsOf = (sessions: readonly Session[]): string =>
  [...new Set(sessions.map(({ remoteASN }) => remoteASN))].join(', ');

interface SessionProps {
  readonly session: Session;
  /** What `sluice status` says of it. */
  readonly text: string;
  /** `closes` = the plan would close it; `mild` = its router is drained. */
  readonly tone: '' | 'mild' | 'bad' | 'closes';
  readonly go: Go;
}

function SessionRow({ session, text, tone, go }: SessionProps) {
  const { node, address, state } = session;
  const short = useShortNames();
  const isUp = state === 'established' && tone === '';
  const isBad = tone === 'bad' || tone === 'closes';
  return (
    <li class={isBad ? 'bad' : tone}>
      {node === '' ? (
        'no router node'
      ) : (
        <button type="button" onClick={() => go({ on: `node/${node}` })}>
          {short(node)}
        </button>
      )}{' '}
      <span aria-hidden="true">{isUp ? '━━' : '╍ ╍'}</span> <span class="ip">{address}</span>{' '}
      {isBad ? <b>▲ {tone === 'closes' ? 'would close' : text}</b> : text}
    </li>
  );
}

const Phase = ({ phase }: { readonly phase: string }) => (
  <b class={phase === 'Ready' ? '' : 'bad'}>
    {phase === 'Ready' ? phase : `▲ ${phase || 'not decided yet'}`}
  </b>
);
