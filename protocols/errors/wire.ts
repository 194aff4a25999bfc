import type { ErrorEntry } from './entry.ts';

export const WIRE_ERRORS = {
  'frame-malformed': {
    retryable: false,
    http: 400,
    text: 'a frame from {peer} is malformed: {problem}',
    fix: 'The peer runs different software or a broken build; its stream is closed.',
  },
  'version-unknown': {
    retryable: false,
    http: 400,
    text: 'wire version {version} is not supported (this build supports {oldest} to {newest})',
    fix: 'Upgrade the older node: versions N and N-1 work together.',
  },
  'record-too-large': {
    retryable: false,
    http: 413,
    text: 'a record of {bytes} bytes exceeds the limit of {limit}',
    fix: 'Put larger bodies into blobs.',
  },
  'blob-too-large': {
    retryable: false,
    http: 413,
    text: 'a body of {bytes} bytes exceeds the limit of {limit}',
    fix: 'Send it in parts, or omit unneeded content.',
  },
  'blob-missing': {
    retryable: true,
    http: 404,
    text: 'no reachable node has the blob {blob}',
    fix: 'Wait until the node that received it is back: `mindmesh peers` shows which nodes are offline.',
  },
  'record-invalid': {
    retryable: false,
    http: 500,
    text: 'a {type} record of this node does not match its schema: {problem}',
    fix: 'The record was not written, because no node could read it. Please report this.',
  },
  'chain-broken': {
    retryable: false,
    http: 409,
    text: 'records from {peer} for {log} do not lead to the signed head at {length}',
    fix: 'The batch is dropped and fetched from another peer.',
  },
  'head-forged': {
    retryable: false,
    http: 403,
    text: 'the head of {log} at {length} is not signed by its origin',
    fix: 'The batch is dropped. Investigate the peer {peer} that sent it.',
  },
  'head-forked': {
    retryable: false,
    http: 409,
    text: 'two signed heads of {log} disagree at {length}',
    fix: 'The log is quarantined: two nodes run with one key, or a copy was restored while the original ran.',
  },
  'peer-unreachable': {
    retryable: true,
    http: 503,
    text: 'the peer {peer} cannot be reached: {problem}',
    fix: 'The connection is retried automatically; `mindmesh peers` shows when the peer was last seen.',
  },
  'peer-refused': {
    retryable: false,
    http: 403,
    text: 'the peer {peer} is not in the peer list of this node',
    fix: 'Add its address with its peer id to mesh.peers on both sides.',
  },
  'border-refused': {
    retryable: false,
    http: 403,
    text: 'a connection with {peer} of another org was refused: {problem}',
    fix: 'Only orchestrators with a valid credential connect with other orgs.',
  },
  'peer-foreign': {
    retryable: false,
    http: 403,
    text: 'the peer {peer} belongs to {org}, and this node does not',
    fix: 'Different organisations connect through border.port: docs/organisations.md. Nodes of one organisation need the same `node.org`.',
  },
  'request-timeout': {
    retryable: true,
    http: 504,
    text: 'the request to the peer {peer} timed out after {ms} ms',
    fix: 'The request is retried with backoff.',
  },
} as const satisfies Record<string, ErrorEntry>;
