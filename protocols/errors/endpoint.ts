import type { ErrorEntry } from './entry.ts';

export const ENDPOINT_ERRORS = {
  'endpoint-missing': {
    retryable: true,
    http: 422,
    text: 'this node has no endpoint {endpoint} that the general {general} may use',
    fix: 'In mindmesh.yaml, list {endpoint} under `endpoints`, with its url, and with {general} among its `generals`.',
  },
  'endpoint-unavailable': {
    retryable: true,
    http: 503,
    text: 'the service {endpoint} is unavailable: {problem}',
    fix: 'Its tasks wait, and resume automatically. Start the service, or correct its url under `endpoints` in mindmesh.yaml.',
  },
  'endpoint-failed': {
    retryable: true,
    http: 502,
    text: 'the service {endpoint} failed: {problem}',
    fix: 'Check the service’s log. See docs/services.md.',
  },
  'endpoint-question': {
    retryable: false,
    http: 502,
    text: 'the service {endpoint} asked for input, which nobody can give: {question}',
    fix: 'Answer the question in the body of the general’s file, or change the service.',
  },
} as const satisfies Record<string, ErrorEntry>;
