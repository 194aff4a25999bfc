/** One of the thirteen shipped generals. Its prompts are in `templates/generals/<name>/`. */
export interface GeneralKind {
  readonly name: string;
  /** Display name. */
  readonly title: string;
  /** Capabilities, which the capability strategy compares. */
  readonly specialisations: readonly string[];
  /** Number of nodes in a cluster that serve it, in the shipped manifests. */
  readonly replicas: number;
  readonly traits: readonly GeneralTrait[];
}

/** Built-in behaviour of a shipped general. Code tests a trait with `hasTrait`, never a general's name. */
export type GeneralTrait =
  /** Every head of a pull request needs its review and its check run. */
  | 'reviews-commits'
  /** With `routing.reviewers: one`, it reads every change, and may request specialists. */
  | 'reads-first'
  /** With `routing.reviewers: one`, it reads a change only on a signal or on request. */
  | 'specialist'
  /** Writes a check run of its own, from the node that does the review. */
  | 'writes-check'
  /** Its summary opens the review comment. */
  | 'summarizes-change'
  /** Decides in `rollout` whether a change can ship. An objection is posted even if nothing else is. */
  | 'advises-rollout'
  /** Gets every alert through the built-in route, so it skips flapping alerts. */
  | 'answers-alerts'
  | 'investigates-alerts'
  /** Asks questions until an issue is ready to implement. Its findings are questions, not defects. */
  | 'refines-issues'
  /** Labels every new issue. */
  | 'sorts-issues'
  /** Implements issues and maintains the resulting pull requests. */
  | 'develops'
  /** Starts a documentation run after a merge. */
  | 'updates-docs';

/** The general that implements issues. */
export const DEVELOPER = 'developer-general';

export const GENERALS: readonly GeneralKind[] = [
  {
    name: 'code-review-general',
    title: 'Code review',
    replicas: 2,
    specialisations: ['code_review', 'quality', 'best_practices'],
    traits: ['reviews-commits', 'reads-first', 'summarizes-change'],
  },
  {
    name: 'architecture-general',
    title: 'Architecture',
    replicas: 2,
    specialisations: ['design', 'architecture', 'patterns'],
    traits: ['reviews-commits', 'specialist'],
  },
  {
    name: 'security-general',
    title: 'Security',
    replicas: 2,
    specialisations: ['security', 'vulnerabilities', 'compliance'],
    traits: ['reviews-commits', 'specialist'],
  },
  {
    name: 'deployment-general',
    title: 'Deployment',
    replicas: 1,
    specialisations: ['deployment', 'release', 'cicd'],
    traits: ['specialist', 'advises-rollout'],
  },
  {
    name: 'quality-assurance-general',
    title: 'Quality assurance',
    replicas: 1,
    specialisations: ['testing', 'qa', 'validation'],
    traits: ['reviews-commits', 'specialist', 'writes-check'],
  },
  {
    name: 'analytics-general',
    title: 'Analytics',
    replicas: 1,
    specialisations: ['metrics', 'analysis', 'insights'],
    traits: [],
  },
  {
    name: 'documentation-general',
    title: 'Documentation',
    replicas: 1,
    specialisations: ['docs', 'readme', 'guides'],
    traits: ['updates-docs'],
  },
  {
    name: 'metrics-general',
    title: 'Metrics',
    replicas: 1,
    specialisations: ['performance', 'monitoring', 'observability'],
    traits: [],
  },
  {
    name: 'triage-general',
    title: 'Triage',
    replicas: 1,
    specialisations: ['prioritization', 'triage', 'routing'],
    traits: ['answers-alerts', 'investigates-alerts', 'sorts-issues'],
  },
  {
    name: 'priority-general',
    title: 'Priority',
    replicas: 1,
    specialisations: ['urgency', 'severity', 'escalation'],
    traits: ['answers-alerts', 'sorts-issues'],
  },
  {
    name: 'general-purpose-general',
    title: 'General purpose',
    replicas: 3,
    specialisations: ['general', 'multipurpose'],
    traits: [],
  },
  {
    name: 'product-owner-general',
    title: 'Product owner',
    replicas: 1,
    specialisations: ['requirements', 'clarification', 'acceptance_criteria'],
    traits: ['refines-issues'],
  },
  {
    name: DEVELOPER,
    title: 'Developer',
    replicas: 1,
    specialisations: ['code_generation', 'implementation', 'tests'],
    traits: ['develops'],
  },
];

/** Receives every event that no route matches. */
export const UNROUTED_GENERAL = 'general-purpose-general';

/** Number of tasks that a general accepts, running and queued together. */
export const DEFAULT_CAPACITY = 10;
/** Number of tasks that a general runs at once on one node. */
export const DEFAULT_CONCURRENCY = 2;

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

/** Like `resolveGeneralName`, for a text that may also be a title, such as `Quality assurance`. */
export function parseGeneralName(text: string): string {
  return resolveGeneralName(
    text
      .trim()
      .toLowerCase()
      .replaceAll(/[\s_]+/g, '-'),
  );
}

/** False for an org's own generals. */
export function hasTrait(name: string, trait: GeneralTrait): boolean {
  return findGeneralKind(name)?.traits.includes(trait) === true;
}

export function findGeneralKind(name: string): GeneralKind | undefined {
  return GENERALS.find((general) => general.name === name);
}
