import type { ErrorEntry } from './entry.ts';

export const CREDENTIAL_ERRORS = {
  'credential-refused': {
    retryable: false,
    http: 403,
    text: 'the credential of {peer} was rejected: {problem}',
    fix: 'Get a new one from an issuer of its org (`mindmesh join`, `mindmesh org issue`). If the org or its key is unknown here, add it to orgs.yaml.',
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
    fix: 'This org requires credentials, or has revoked the credential of this node. Run `mindmesh org invite` on a node with the issuing key, and `mindmesh join` with the invite here.',
  },
  'node-revoked': {
    retryable: false,
    http: 403,
    text: 'the org {org} has revoked this node: it accepts no webhooks and does no work',
    fix: 'Stop it. To bring the machine back as a new node, move its data directory away and join with a new invite.',
  },
  'node-ambiguous': {
    retryable: false,
    http: 409,
    text: '{name} matches several nodes: {nodes}',
    fix: 'Specify one by its peer id: `mindmesh org nodes -o wide` lists them.',
  },
  'revocation-unapplied': {
    retryable: true,
    http: 409,
    text: 'the revocation list was written to {file}, but the running node has not applied it after {seconds} s',
    fix: 'See the log of the node. Its user must be able to read the file, and the signing key must be valid under its org.keys.',
  },
  'record-refused': {
    retryable: false,
    http: 503,
    text: 'this node does not have permission to write the record {type}: {problem}',
    fix: 'The org requires credentials. Do this on a node whose credential allows it, such as an orchestrator, or get a credential with the required role: `mindmesh org nodes` shows how.',
  },
  'org-key-missing': {
    retryable: false,
    http: 404,
    text: 'there is no {what} in {dir}',
    fix: 'Pass the folder of the org with --dir. If its root key is lost, follow "A lost root key" in docs/organisations.md. Run `mindmesh org init` only for an org that never had keys.',
  },
  'org-exists': {
    retryable: false,
    http: 409,
    text: 'an org already has a root key, as {sign} shows: no key was created for {org}',
    fix: 'Use that key: `mindmesh org issuer --dir DIR`. If it is lost, follow "A lost root key" in docs/organisations.md: `mindmesh org init ORG --new-root --dir NEW_DIR`.',
  },
  'issuer-expired': {
    retryable: false,
    http: 409,
    text: 'the certificate of the issuing key {file} expired at {end}',
    fix: 'Create a new issuing key on the machine with the root key (`mindmesh org issuer`), and copy it here.',
  },
  'enrolment-refused': {
    retryable: false,
    http: 403,
    text: 'the issuer refused to issue a credential: {problem}',
    fix: 'Ask its operator for a new invite (`mindmesh org invite`). Each works for one node, until it expires.',
  },
  'issuer-unreachable': {
    retryable: true,
    http: 503,
    text: 'cannot connect to the issuer at {url}: {problem}',
    fix: 'Check that the node with the issuing key is running, and that this node can reach its address; on a tailnet, the policy must open that port. `mindmesh org invite --url` sets another address.',
  },
} as const satisfies Record<string, ErrorEntry>;
