/** The labels and annotations that a company demands of every object. No decision needs them. */
import type { Labels } from '../../../core/annotations.ts';
import { isObject, property } from '../../../core/json.ts';
import { textsOf } from '../../../core/kube-object.ts';
import type { Cluster, KubeRequest } from '../../../core/ports.ts';

interface CommonMetadata {
  readonly labels: Labels;
  readonly annotations: Labels;
}

/** Each object that is created gets them. A key that it has already keeps its value. */
export function addingMetadata<C extends Pick<Cluster, 'request'>>(
  cluster: C,
  common: CommonMetadata,
): C {
  const request: Cluster['request'] = (sent, signal) =>
    cluster.request(withMetadata(sent, common), signal);
  return { ...cluster, request };
}

function withMetadata(request: KubeRequest, common: CommonMetadata): KubeRequest {
  const { method, body } = request;
  const own = property(body, 'metadata');
  if (method !== 'POST' || !isObject(body) || !isObject(own)) return request;
  const metadata = { ...own };
  for (const field of ['labels', 'annotations'] as const)
    if (Object.keys(common[field]).length > 0)
      metadata[field] = { ...common[field], ...textsOf(own[field]) };
  return { ...request, body: { ...body, metadata } };
}
