import type { Kind, MeshEvent, Severity } from '#protocols/events/event.ts';

/** Asks whether an event may be shared with another org. */
export interface ShareQuestion {
  readonly org: string;
  /** General of that org. */
  readonly general: string;
  readonly kind: Kind;
  /** `owner/name`; empty for events that belong to no repository. */
  readonly repository: string;
  /** Earlier name of the repository. */
  readonly knownAs?: string;
  readonly labels: readonly string[];
  readonly severity?: Severity;
  /** The event is not publicly visible at its source. */
  readonly private: boolean;
}

/** Asks whether an offer of another org may reach a general of this one. */
export interface AcceptQuestion {
  readonly org: string;
  readonly general: string;
  readonly kind: Kind;
}

/** Kinds of events that the public does not see, even those of a public repository. */
const NEVER_PUBLIC: ReadonlySet<Kind> = new Set([
  'security_alert',
  'access_changed',
  'project_changed',
  'run_requested',
  'other',
]);

/** Extracts what the `share` rules match on. An event counts as private unless its payload says otherwise. */
export function toShareQuestion(org: string, general: string, event: MeshEvent): ShareQuestion {
  const { kind, repository, severity, data } = event;
  return {
    org,
    general,
    kind,
    repository,
    knownAs: data.knownAs,
    labels: data.pullRequest?.labels ?? data.issue?.labels ?? [],
    severity,
    // Alerts about leaked secrets and reported vulnerabilities may have a kind that others share.
    private: data.private !== false || data.alert !== undefined,
  };
}

/** Whether only a rule with `private: true` covers the event. */
export function isPrivate(question: Pick<ShareQuestion, 'kind' | 'private' | 'repository'>): boolean {
  return question.private || question.repository === '' || NEVER_PUBLIC.has(question.kind);
}

/** Whether another org sent the event. Such events are never forwarded, whatever the policy says. */
export function isFromOtherOrg({ id, repository, subject }: Pick<MeshEvent, 'id' | 'repository' | 'subject'>): boolean {
  // A replay has an id of its own.
  return id.startsWith('org-') || (repository === '' && subject.startsWith('org/'));
}
