import type { ErrorEntry } from './entry.ts';

export const INGEST_ERRORS = {
  'signature-missing': {
    retryable: false,
    http: 403,
    text: 'the webhook has no signature or token',
    fix: 'Set the same secret at the sender and in ingest.github.secrets, ingest.alertmanager.secrets or the secrets of another source: docs/sources.md.',
  },
  'signature-wrong': {
    retryable: false,
    http: 403,
    text: 'the signature or token of the webhook matches none of the configured secrets',
    fix: 'Check the secret at the sender. During a rotation, list both the old and the new one.',
  },
  'header-missing': {
    retryable: false,
    http: 400,
    text: 'the header {header} is missing or malformed',
    fix: 'Send the headers that GitHub sends: X-GitHub-Event and X-GitHub-Delivery. Those of Gitea begin with X-Gitea.',
  },
  'webhook-misdirected': {
    retryable: false,
    http: 400,
    text: 'this is a webhook of Gitea or Forgejo, and its address does not end with {path}',
    fix: 'End the address of the webhook with {path}, and put its secret into ingest.gitea.secrets.',
  },
  'body-not-json': {
    retryable: false,
    http: 400,
    text: 'the body is not a JSON object: {problem}',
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
    text: 'the body is larger than {limit} bytes',
    fix: 'Split the payload. GitHub never sends more than 25 MB.',
  },
  'body-too-slow': {
    retryable: true,
    http: 408,
    text: 'timed out reading the body after {ms} ms',
    fix: 'Send it again over a faster connection.',
  },
  'payload-invalid': {
    retryable: false,
    http: 400,
    text: 'the payload is not a valid {event} event: {problem}',
    fix: 'Compare it with the sender’s documentation of that event.',
  },
  'rate-limited': {
    retryable: true,
    http: 429,
    text: 'too many requests from {source}',
    fix: 'Retry in {seconds} s (see Retry-After).',
  },
  'copy-missing': {
    retryable: true,
    http: 503,
    text: 'the event is stored here, but no other node stored a copy within {ms} ms',
    fix: 'Send it again after Retry-After: the answer is 200 once another node has a copy. `mindmesh peers` shows which nodes are offline.',
  },
  overloaded: {
    retryable: true,
    http: 503,
    text: 'this node is temporarily unavailable: {reason}',
    fix: 'Retry after the seconds in Retry-After. Acknowledged events are safe.',
  },
} as const satisfies Record<string, ErrorEntry>;
