/** A deliberate change of something released. The test prints the line of each change that is missing here. */
export interface Correction {
  readonly change: string;
  readonly because: string;
}

const OWN_IMAGES = 'By default, a build uses the images of its own version, as each release did.';
const IMAGES = {
  'jobs.image': 'mindmesh-agent',
  'jobs.editor.image': 'mindmesh-editor',
  'sandbox.jobs.helperImage': 'mindmesh',
};

export const CORRECTIONS: readonly Correction[] = [
  {
    change: 'logs: schemasOpened: no longer 1',
    because: 'Every release writes layout 2, and migrates a store of layout 1 when it opens it.',
  },
  ...['org.requireCredentials: default false is now none', 'defaults.org.requireCredentials: removed'].map(
    (change) => ({
      change: `configuration: ${change}`,
      because: 'An invite must limit a node to its roles. The changelog has the step.',
    }),
  ),
  ...Object.entries(IMAGES).map(([key, image]) => ({
    change: `configuration: ${key}: default "${image}:0.5.0" is now "${image}:0.6.0"`,
    because: OWN_IMAGES,
  })),
  ...['ingest.ack: default', 'defaults.ingest.ack:'].map((key) => ({
    change: `configuration: ${key} "disk" is now "auto"`,
    because: 'A lost disk cost accepted webhooks although a peer was connected. Responses keep their status codes.',
  })),
  ...['operator POST /v1/schedule', 'orchestrator POST /schedule'].map((route) => ({
    change: `routes: ${route}.body application/json.repository: max none is now 400`,
    because: 'The field now also takes a URL. No forge has a name of that length.',
  })),
  ...['definitions-unsupported', 'git-conflict', 'org-undecided', 'run-awaited', 'session-paused'].map((code) => ({
    change: `errors: ${code}: removed`,
    because: 'Nothing throws it between supported versions, and records store codes as text.',
  })),
  ...['developer-general/code', 'product-owner-general/issue'].map((templates) => ({
    change: `generals: variables of ${templates}-*.hbs: no longer "words"`,
    because: 'It was always empty. The changelog has the step.',
  })),
  ...['GET /v1/definitions', 'POST /v1/definitions/plan'].map((route) => ({
    change: `routes: operator ${route}.200 application/json.nodes[].state: no longer older`,
    because: 'Only a node that is now refused had this state.',
  })),
  ...['target_clusters', 'target_clusters[]', 'llm_generals', 'llm_generals[]'].map((field) => ({
    change: `routes: orchestrator POST /distribute.body application/json.${field}: max none is now 100`,
    because: 'The decision for a long list could not be stored, so the request timed out. The changelog has the step.',
  })),
];
