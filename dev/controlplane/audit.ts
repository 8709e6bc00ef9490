/** The audit log of the API server: who changed what, and when. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AuditEvent, RELEASE_NAMESPACE, SLUICE_USER } from './refusals.ts';

/** A request that was answered. */
export interface Audited {
  readonly user: string;
  /** When the API server received and answered it, in milliseconds since 1970. */
  readonly atMs: number;
  readonly doneMs: number;
  readonly verb: string;
  readonly path: string;
  readonly status: number;
}

const reads: readonly string[] = ['get', 'list', 'watch'];

/** Flags by which kube-apiserver audits all requests of Sluice, and what these users change. */
export function auditArgs(folder: string, users: readonly string[]): string[] {
  const policy = {
    apiVersion: 'audit.k8s.io/v1',
    kind: 'Policy',
    omitStages: ['RequestReceived', 'ResponseStarted'],
    rules: [
      { level: 'Metadata', userGroups: [`system:serviceaccounts:${RELEASE_NAMESPACE}`] },
      { level: 'Metadata', users: [`${SLUICE_USER}sluice-publisher`] },
      { level: 'None', verbs: reads },
      ...(users.length === 0 ? [] : [{ level: 'Metadata', users }]),
      { level: 'None' },
    ],
  };
  const file = join(folder, 'audit-policy.json');
  writeFileSync(file, JSON.stringify(policy));
  return [`--audit-policy-file=${file}`, `--audit-log-path=${auditLogIn(folder)}`];
}

export const auditLogIn = (folder: string): string => join(folder, 'audit.log');

/** All audited writes so far, in the order of their answers. A dry run is none. */
export function auditedIn({ folder }: { readonly folder: string }): Audited[] {
  // The last line may be half written.
  const lines = readFileSync(auditLogIn(folder), 'utf8').split('\n').slice(0, -1);
  return lines
    .map((line) => JSON.parse(line) as AuditEvent)
    .filter(({ verb, requestURI }) => !reads.includes(verb) && !requestURI.includes('dryRun=All'))
    .map((event) => ({
      user: nameOf(event.user),
      atMs: Date.parse(event.requestReceivedTimestamp),
      doneMs: Date.parse(event.stageTimestamp),
      verb: event.verb,
      path: event.requestURI,
      status: event.responseStatus?.code ?? 0,
    }));
}

/** A `User` that acts as another one keeps its own name as its uid. */
const nameOf = ({ username, uid = username, groups = [] }: AuditEvent['user']): string =>
  groups.includes('system:serviceaccounts') ? username : uid;
