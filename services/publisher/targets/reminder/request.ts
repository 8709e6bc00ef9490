/** This write makes the built-in controller handle an EgressIP again, in assist and in pools. */
import { RETRY } from '../../../../core/annotations.ts';
import type { KubeRequest } from '../../../../core/ports.ts';
import { mergePatch } from '../../reconcile/requests.ts';

export const reminderRequest = (path: string, uid: string, value: string): KubeRequest =>
  mergePatch(path, { metadata: { uid, annotations: { [RETRY]: value } } });
