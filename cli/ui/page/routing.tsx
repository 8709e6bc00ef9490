/** BGP: the routers of each zone with their sessions, and the networks that are advertised. */
import { configTopic, idOf, routingTopic } from '../../../core/events/apis.ts';
import type { BgpReport } from '../wire.ts';
import type { Go } from './data/place.ts';
import type { PlanAnswer } from './plan.tsx';
import { useShortNames } from './short-names.ts';
import { count } from './words.ts';

type Config = NonNullable<BgpReport['config']>;
type Session = Config['zones'][number]['sessions'][number];

interface Props {
  readonly routing: BgpReport | null;
  readonly plan: PlanAnswer | undefined;
  readonly go: Go;
}

/** One line above the map, which may be many screens long. */
export function RoutingSummary({ routing }: Pick<Props, 'routing'>) {
  if (routing?.config === undefined) return null;
  const { phase, zones, sessionsReported } = routing.config;
  const sessions = zones.flatMap((zone) => zone.sessions);
  const up = sessions.filter(({ state }) => state === 'established').length;
  const show = (): void => document.querySelector('#routing')?.scrollIntoView();
  return (
    <p class="routing-summary">
      <button type="button" class="quiet" onClick={show}>
        BGP
      </button>{' '}
      <Phase phase={phase} />,{' '}
      {sessionsReported ? (
        <span class={up < sessions.length ? 'bad' : ''}>
          {up} of {count(sessions.length, 'session')} up
        </span>
      ) : (
        'sessions not reported'
      )}
    </p>
  );
}

export function Routing({ routing, plan, go }: Props) {
  if (routing === null) return null;
  const { config, routings } = routing;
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
                const row = { closes: closing.has(key), isReported: config.sessionsReported, go };
                return <SessionRow key={key} session={one} {...row} />;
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
  /** The plan would close it. */
  readonly closes: boolean;
  /** The cluster reports the states of sessions. */
  readonly isReported: boolean;
  readonly go: Go;
}

function SessionRow({ session, closes, isReported, go }: SessionProps) {
  const { node, address, state, bgp } = session;
  const short = useShortNames();
  const isUp = state === 'established' && !closes;
  const isFine = isUp || (!isReported && state === 'missing' && !closes);
  const fine = isUp ? 'established' : 'not reported';
  const trouble =
    state === 'down' ? `down (${bgp})` : state.replace('stale', 'unknown: node or FRR is down');
  return (
    <li class={isFine ? '' : 'bad'}>
      {node === '' ? (
        'no router node'
      ) : (
        <button type="button" onClick={() => go({ on: `node/${node}` })}>
          {short(node)}
        </button>
      )}{' '}
      <span aria-hidden="true">{isUp ? '━━' : '╍ ╍'}</span> <span class="ip">{address}</span>{' '}
      {isFine ? fine : <b>▲ {closes ? 'would close' : trouble}</b>}
    </li>
  );
}

const Phase = ({ phase }: { readonly phase: string }) => (
  <b class={phase === 'Ready' ? '' : 'bad'}>
    {phase === 'Ready' ? phase : `▲ ${phase || 'not decided yet'}`}
  </b>
);
