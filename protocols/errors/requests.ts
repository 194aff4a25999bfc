import type { ErrorEntry } from './entry.ts';

export const REQUEST_ERRORS = {
  'route-unknown': {
    retryable: false,
    http: 404,
    text: 'there is no route {method} {path}',
    fix: 'Check the method and the path. GET /docs lists the routes of this server.',
  },
  'request-invalid': {
    retryable: false,
    http: 400,
    text: 'the request is invalid: {problem}',
    fix: 'Correct the named value. For the HTTP API, GET /docs shows what each route accepts.',
  },
  'role-missing': {
    retryable: false,
    http: 403,
    text: '{caller} has the role {role}, but this requires the role {needed}',
    fix: 'Ask an admin of this node for a token: `mindmesh token create NAME --role {needed}`.',
  },
  'token-exists': {
    retryable: false,
    http: 409,
    text: 'the token {name} already exists',
    fix: 'Choose another name, or revoke the old one first: `mindmesh token revoke {name}`.',
  },
  'apply-refused': {
    retryable: false,
    http: 403,
    text: 'this node would not accept its own set: {problem}',
    fix: 'Add the peer id of this node to definitions.from and restart it, or apply on another orchestrator.',
  },
  'apply-blocked': {
    retryable: false,
    http: 409,
    text: 'cannot apply the set: {problem}',
    fix: 'Run `mindmesh apply DIR --dry-run` to list every obstacle.',
  },
  'apply-conflict': {
    retryable: false,
    http: 409,
    text: 'the applied set has changed since it was read (now: {current})',
    fix: 'Run `mindmesh apply` again to see what would change now.',
  },
  'state-changed': {
    retryable: false,
    http: 409,
    text: 'nothing was {done}: {change}',
    fix: 'Check the current state, then decide again.',
  },
  'retry-futile': {
    retryable: false,
    http: 409,
    text: 'a retry of {what} cannot succeed: {reason}',
    fix: 'Request the work again, and remove the dead letter with `mindmesh dlq drop`.',
  },
  internal: {
    retryable: true,
    http: 500,
    text: 'internal error: {problem}',
    fix: 'Please report this bug. The daemon’s log has the stack trace under the same request id.',
  },
} as const satisfies Record<string, ErrorEntry>;
