import type { ErrorEntry } from './entry.ts';

export const CREDENTIAL_ERRORS = {
  'credential-refused': {
    retryable: false,
    http: 403,
    text: 'the credential of {peer} is refused: {problem}',
    fix: 'Get a new one from an issuer of its org (`mindmesh join`, `mindmesh org issue`). If the org or its key is unknown here, add it to orgs.yaml.',
  },
  'signature-refused': {
    retryable: false,
    http: 403,
    text: 'what {peer} signed is refused: {problem}',
    fix: 'Ask that node again. If this repeats, its answers were changed on the way, or it runs another program.',
  },
  'member-refused': {
    retryable: true,
    http: 403,
    text: 'the node {peer} refuses the credential of this one: {problem}',
    fix: 'This org requires credentials, or has revoked that of this node. Run `mindmesh org invite` on a node with the issuing key, and `mindmesh join` with the invite here.',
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
    fix: 'Name one by its peer id: `mindmesh org nodes -o wide` lists them.',
  },
  'revocation-unapplied': {
    retryable: true,
    http: 409,
    text: 'the list is in {file}, but the running node has not applied it after {seconds} s',
    fix: 'Its log says why. Its user must be able to read the file, and the key that signed must be valid under its org.keys.',
  },
  'record-refused': {
    retryable: false,
    http: 503,
    text: 'this node may not write the record {type}: {problem}',
    fix: 'The org requires credentials. Do this on a node whose credential allows it, such as an orchestrator, or get one that fits: `mindmesh org nodes` says how.',
  },
  'org-key-missing': {
    retryable: false,
    http: 404,
    text: 'there is no {what} in {dir}',
    fix: 'Name the folder of the org with --dir. If its root key is lost, follow "A lost root key" in docs/organisations.md. Only an org that never had keys begins with `mindmesh org init`.',
  },
  'org-exists': {
    retryable: false,
    http: 409,
    text: 'an org has a root key already, as {sign} shows: no key was made for {org}',
    fix: 'Use that key: `mindmesh org issuer --dir DIR`. If it is lost, follow "A lost root key" in docs/organisations.md: `mindmesh org init ORG --new-root --dir NEW_DIR`.',
  },
  'issuer-expired': {
    retryable: false,
    http: 409,
    text: 'the certificate of the issuing key {file} ended at {end}',
    fix: 'Create a new issuing key where the root key is (`mindmesh org issuer`), and copy it here.',
  },
  'enrolment-refused': {
    retryable: false,
    http: 403,
    text: 'this issuer gives no credential: {problem}',
    fix: 'Ask its operator for a new invite (`mindmesh org invite`). Each works for one node, until it expires.',
  },
  'issuer-unreachable': {
    retryable: true,
    http: 503,
    text: 'no issuer answers at {url}: {problem}',
    fix: 'Check that the node with the issuing key runs, and that this one can reach its address; on a tailnet, the policy must open that port. `mindmesh org invite --url` names another.',
  },
} as const satisfies Record<string, ErrorEntry>;
