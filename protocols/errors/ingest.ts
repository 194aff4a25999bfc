import type { ErrorEntry } from './entry.ts';

export const INGEST_ERRORS = {
  'signature-missing': {
    retryable: false,
    http: 403,
    text: 'the webhook has no signature or token',
    fix: 'Set the same secret in the sender’s webhook settings and in ingest.github.secrets, ingest.alertmanager.secrets or the key for your source. See docs/sources.md.',
  },
  'signature-wrong': {
    retryable: false,
    http: 403,
    text: 'the signature or token of the webhook matches none of the configured secrets',
    fix: 'Check that the secret in the sender’s webhook settings is listed in ingest.SOURCE.secrets. During a rotation, list both the old and the new secret.',
  },
  'header-missing': {
    retryable: false,
    http: 400,
    text: 'the header {header} is missing or malformed',
    fix: 'Send the headers X-GitHub-Event and X-GitHub-Delivery, or X-Gitea-Event and X-Gitea-Delivery for Gitea.',
  },
  'webhook-misdirected': {
    retryable: false,
    http: 400,
    text: 'a Gitea or Forgejo webhook was sent to a URL that does not end with {path}',
    fix: 'Change the webhook’s URL to end with {path}, and add its secret to ingest.gitea.secrets.',
  },
  'body-not-json': {
    retryable: false,
    http: 400,
    text: 'the request body is not a JSON object: {problem}',
    fix: 'Send the unmodified payload as application/json.',
  },
  'media-type-unsupported': {
    retryable: false,
    http: 415,
    text: 'the content type {type} is not supported',
    fix: 'Send application/json.',
  },
  'body-too-large': {
    retryable: false,
    http: 413,
    text: 'the request body is larger than {limit} bytes',
    fix: 'Send a smaller body. For webhooks, ingest.maxBodyBytes sets the limit.',
  },
  'body-too-slow': {
    retryable: true,
    http: 408,
    text: 'timed out reading the request body after {ms} ms',
    fix: 'Send the request again over a faster connection. For webhooks, ingest.readDeadline sets the timeout.',
  },
  'payload-invalid': {
    retryable: false,
    http: 400,
    text: 'the payload is not a valid {event} event: {problem}',
    fix: 'Check the payload against the sender’s documentation for this event type.',
  },
  'rate-limited': {
    retryable: true,
    http: 429,
    text: 'too many requests from {source}',
    fix: 'Retry in {seconds} s (see Retry-After). ingest.rate.perSource and ingest.rate.burst set the limit.',
  },
  'copy-missing': {
    retryable: true,
    http: 503,
    text: 'the event is stored on this node, but was not replicated to another node within {ms} ms',
    fix: 'Send the event again after the time in Retry-After. The response is 200 when another node has a copy. `mindmesh peers` shows which nodes are offline.',
  },
  overloaded: {
    retryable: true,
    http: 503,
    text: 'this node is temporarily unavailable: {reason}',
    fix: 'Tasks are retried automatically, and acknowledged events are not lost. If you sent a request, send it again in a few seconds.',
  },
} as const satisfies Record<string, ErrorEntry>;
