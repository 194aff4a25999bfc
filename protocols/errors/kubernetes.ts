import type { ErrorEntry } from './entry.ts';

export const KUBERNETES_ERRORS = {
  'cluster-unknown': {
    retryable: false,
    http: 500,
    text: 'cannot connect to a Kubernetes cluster: {problem}',
    fix: 'Set KUBECONFIG to a file that works with kubectl and has a current context. In a cluster, give the Pod a service account with a token.',
  },
  'cluster-unavailable': {
    retryable: true,
    http: 503,
    text: 'Kubernetes is unavailable ({request}): {problem}',
    fix: 'The request is retried, and running Jobs continue. If this persists, check the API server.',
  },
  'cluster-refused': {
    retryable: false,
    http: 502,
    text: 'Kubernetes rejected {request} with status {status}: {problem}',
    fix: '{fix}',
  },
  'cluster-response-too-large': {
    retryable: false,
    http: 502,
    text: 'the response of Kubernetes to {request} exceeded the limit of {maxBytes} bytes',
    fix: 'Select fewer objects, by namespace, name or label.',
  },
} as const satisfies Record<string, ErrorEntry>;
