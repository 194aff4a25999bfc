import type { ErrorEntry } from './entry.ts';

export const CREDENTIAL_ERRORS = {
  'credential-refused': {
    retryable: false,
    http: 403,
    text: 'the credential of {peer} was rejected: {problem}',
    fix: 'Get a new credential for that node from an issuer of its org (`mindmesh join`, `mindmesh org issue`). If this node does not know the org or its root key, add them to orgs.yaml.',
  },
  'signature-refused': {
    retryable: false,
    http: 403,
    text: 'a signed message from {peer} was rejected: {problem}',
    fix: 'Retry. If this persists, the responses of that node are modified in transit, or it runs different software.',
  },
  'member-refused': {
    retryable: true,
    http: 403,
    text: 'the node {peer} rejected the credential of this node: {problem}',
    fix: 'The org requires a valid credential that is not revoked. A running issuer renews an expired one within a minute. Otherwise run `mindmesh org invite` on a node with the issuing key, then `mindmesh join` with that invite on this node.',
  },
  'node-revoked': {
    retryable: false,
    http: 403,
    text: 'the org {org} has revoked this node, so the node accepts no webhooks and runs no tasks',
    fix: 'A revoked node can only join as a new node, without its data. On a server, stop the node and move its data directory aside. In Kubernetes, run `kubectl delete -n NAMESPACE pvc/data-POD pod/POD`. Then join with a new invite (docs/clusters.md#recover-from-an-outage).',
  },
  'node-ambiguous': {
    retryable: false,
    http: 409,
    text: '{name} matches several nodes: {nodes}',
    fix: 'Specify the node by its peer id. `mindmesh org nodes -o wide` lists the ids.',
  },
  'node-running': {
    retryable: false,
    http: 409,
    text: 'cannot forget the node {name}: it is still running',
    fix: 'Stop the node, wait until `mindmesh peers` shows it as left or offline, and try again. To lock out a running node, use `mindmesh org revoke`.',
  },
  'revocation-unapplied': {
    retryable: true,
    http: 409,
    text: 'the revocation list was written to {file}, but the running node has not applied it after {seconds} s',
    fix: 'Check the node’s log. The user that runs the node must be able to read the file, and the signing key must be certified by a root key in org.keys.',
  },
  'record-refused': {
    retryable: false,
    http: 503,
    text: 'this node does not have permission to write a record of the type {type}: {problem}',
    fix: 'Run the command on a node whose credential has the required role, such as an orchestrator, or get such a credential for this node. `mindmesh org nodes` shows how.',
  },
  'org-key-missing': {
    retryable: false,
    http: 404,
    text: 'there is no {what} in {dir}',
    fix: 'If the org has no keys yet, run `mindmesh org init ORG`, where ORG is the value of node.org. If its keys are elsewhere, pass their directory with --dir. If the root key is lost, follow docs/credentials.md#replace-a-lost-root-key.',
  },
  'org-exists': {
    retryable: false,
    http: 409,
    text: 'did not create a root key for {org}, because one was created before (see {sign})',
    fix: 'Use the existing key: `mindmesh org issuer --dir DIR`, where DIR is the directory that contains it. If it is lost, follow docs/credentials.md#replace-a-lost-root-key and run `mindmesh org init ORG --new-root --dir NEW_DIR`.',
  },
  'issuer-expired': {
    retryable: false,
    http: 409,
    text: 'the certificate of the issuing key {file} expired at {end}',
    fix: 'Create a new issuing key on the machine with the root key (`mindmesh org issuer`), and copy it to each issuer.',
  },
  'enrolment-refused': {
    retryable: false,
    http: 403,
    text: 'the issuer refused to issue a credential: {problem}',
    fix: 'Ask the issuer’s operator for a new invite (`mindmesh org invite`). An invite works for one node, until it expires.',
  },
  'issuer-unreachable': {
    retryable: true,
    http: 503,
    text: 'cannot connect to the issuer at {url}: {problem}',
    fix: 'Check that the node with the issuing key is running and reachable from this node. On a tailnet, the ACL policy must allow the port. To use another URL, pass --url to `mindmesh org invite`.',
  },
} as const satisfies Record<string, ErrorEntry>;
