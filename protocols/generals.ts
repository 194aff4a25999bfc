/** One of the thirteen shipped generals. Its prompts are in `templates/generals/<name>/`. */
export interface GeneralKind {
  readonly name: string;
  /** Display name. */
  readonly title: string;
  /** Capabilities, which the capability strategy compares. */
  readonly specialisations: readonly string[];
  /** Number of nodes in a cluster that serve it, in the shipped manifests. */
  readonly replicas: number;
}

/** Shipped generals that judge commits. Each head of a pull request needs its own reviews and check runs from them. */
const REVIEWERS: ReadonlySet<string> = new Set([
  'code-review-general',
  'architecture-general',
  'security-general',
  'quality-assurance-general',
]);

export const GENERALS: readonly GeneralKind[] = [
  defineGeneral('code-review-general', 'Code review', 2, 'code_review', 'quality', 'best_practices'),
  defineGeneral('architecture-general', 'Architecture', 2, 'design', 'architecture', 'patterns'),
  defineGeneral('security-general', 'Security', 2, 'security', 'vulnerabilities', 'compliance'),
  defineGeneral('deployment-general', 'Deployment', 1, 'deployment', 'release', 'cicd'),
  defineGeneral('quality-assurance-general', 'Quality assurance', 1, 'testing', 'qa', 'validation'),
  defineGeneral('analytics-general', 'Analytics', 1, 'metrics', 'analysis', 'insights'),
  defineGeneral('documentation-general', 'Documentation', 1, 'docs', 'readme', 'guides'),
  defineGeneral('metrics-general', 'Metrics', 1, 'performance', 'monitoring', 'observability'),
  defineGeneral('triage-general', 'Triage', 1, 'prioritization', 'triage', 'routing'),
  defineGeneral('priority-general', 'Priority', 1, 'urgency', 'severity', 'escalation'),
  defineGeneral('general-purpose-general', 'General purpose', 3, 'general', 'multipurpose'),
  defineGeneral('product-owner-general', 'Product owner', 1, 'requirements', 'clarification', 'acceptance_criteria'),
  defineGeneral('developer-general', 'Developer', 1, 'code_generation', 'implementation', 'tests'),
];

/** Receives every event that no route matches. */
export const UNROUTED_GENERAL = 'general-purpose-general';

/** Number of tasks that a general accepts, running and queued together. */
export const DEFAULT_CAPACITY = 10;

/** Other names that configurations may use. */
const ALIASES: Readonly<Record<string, string>> = {
  'qa-general': 'quality-assurance-general',
  qa: 'quality-assurance-general',
};

/**
 * Returns the full name of a general: `code-review` and `code-review-general` are the same. An unknown name is returned
 * unchanged.
 */
export function resolveGeneralName(text: string): string {
  const name = ALIASES[text] ?? text;
  if (findGeneralKind(name) !== undefined) return name;
  const long = `${name}-general`;
  return findGeneralKind(long) === undefined ? name : long;
}

export function isShippedReviewer(name: string): boolean {
  return REVIEWERS.has(name);
}

export function findGeneralKind(name: string): GeneralKind | undefined {
  return GENERALS.find((general) => general.name === name);
}

function defineGeneral(name: string, title: string, replicas: number, ...specialisations: string[]): GeneralKind {
  return { name, title, specialisations, replicas };
}
