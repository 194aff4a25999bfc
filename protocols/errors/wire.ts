import type { ErrorEntry } from './entry.ts';

export const WIRE_ERRORS = {
  'frame-malformed': {
    retryable: false,
    http: 400,
    text: 'received a malformed frame from {peer}: {problem}',
    fix: 'Check that the peer runs a compatible version of mindmesh. The stream to the peer is closed.',
  },
  'version-unknown': {
    retryable: false,
    http: 400,
    text: 'wire protocol version {version} is not supported (this node supports {oldest} to {newest})',
    fix: 'Run the same version of mindmesh on both nodes. `mindmesh peers` shows their versions.',
  },
  'record-too-large': {
    retryable: false,
    http: 413,
    text: 'a log record of {bytes} bytes exceeds the limit of {limit}',
    fix: 'Reduce the size of the content. Large bodies must be stored as blobs, not in records.',
  },
  'blob-too-large': {
    retryable: false,
    http: 413,
    text: 'a body of {bytes} bytes exceeds the limit of {limit}',
    fix: 'Split the body, or omit unneeded content.',
  },
  'blob-missing': {
    retryable: true,
    http: 404,
    text: 'no reachable node has the blob {blob}',
    fix: 'Wait until the node that stored the blob is online again. `mindmesh peers` shows which nodes are offline.',
  },
  'record-invalid': {
    retryable: false,
    http: 500,
    text: 'this node created a {type} record that does not match its schema: {problem}',
    fix: 'The record was not written, because no node could read it. Please report this bug.',
  },
  'chain-broken': {
    retryable: false,
    http: 409,
    text: 'records of the log {log} from {peer} do not match the signed hash at length {length}',
    fix: 'No action is needed: the records are discarded and fetched from another peer.',
  },
  'head-forged': {
    retryable: false,
    http: 403,
    text: 'the first {length} records of the log {log} are not signed by the node that owns the log',
    fix: 'The records are discarded. Investigate the peer {peer}, which sent them.',
  },
  'head-forked': {
    retryable: false,
    http: 409,
    text: 'the log {log} has forked: its node signed two different versions of the first {length} records',
    fix: 'The log is quarantined. Check whether two nodes use the same key, or a backup was restored while the original node was running, and stop the duplicate.',
  },
  'peer-unreachable': {
    retryable: true,
    http: 503,
    text: 'cannot connect to the peer {peer}: {problem}',
    fix: 'The connection is retried automatically. `mindmesh peers` shows when the peer was last seen.',
  },
  'peer-refused': {
    retryable: false,
    http: 403,
    text: 'the peer {peer} is not in the peer list of this node',
    fix: 'On both nodes, add the address and peer id of the other node to mesh.peers.',
  },
  'border-refused': {
    retryable: false,
    http: 403,
    text: 'a connection with {peer} of another org was rejected: {problem}',
    fix: 'Check that both nodes are orchestrators with a valid credential. Only those can connect across orgs.',
  },
  'peer-foreign': {
    retryable: false,
    http: 403,
    text: 'the peer {peer} belongs to a different org ({org}) than this node',
    fix: 'Set the same `node.org` on all nodes of one organisation. To connect different organisations, use border.port (docs/organisations.md).',
  },
  'request-timeout': {
    retryable: true,
    http: 504,
    text: 'the request to the peer {peer} timed out after {ms} ms',
    fix: 'The request is retried with backoff. If this persists, check the peer’s load and the network.',
  },
} as const satisfies Record<string, ErrorEntry>;
