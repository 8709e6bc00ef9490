/** A SubjectAccessReview asks what a ServiceAccount may do. The API server stores nothing. */
import { property } from './json.ts';
import type { KubeAnswer, KubeRequest } from './ports.ts';

/** `namespace` is that of the ServiceAccount. */
export function accessReviewOf(
  user: string,
  namespace: string,
  resourceAttributes: Readonly<Record<string, string | undefined>>,
): KubeRequest {
  const accounts = 'system:serviceaccounts';
  const groups = ['system:authenticated', accounts, `${accounts}:${namespace}`];
  const spec = { user, groups, resourceAttributes };
  return {
    method: 'POST',
    path: '/apis/authorization.k8s.io/v1/subjectaccessreviews',
    contentType: 'application/json',
    body: { apiVersion: 'authorization.k8s.io/v1', kind: 'SubjectAccessReview', spec },
  };
}

export const isAllowed = ({ body }: KubeAnswer): boolean =>
  property(body, 'status', 'allowed') === true;
