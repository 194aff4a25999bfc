import type { MeshEvent } from '#protocols/events/event.ts';
import { INTERNAL_QUESTION_TYPE } from '#protocols/node-tools.ts';
import type { BorderOffer } from '#protocols/orgs/border.ts';
import type { AcceptDecision, PolicyDenial, ShareDecision } from '../../ports/orgs/org-policy.ts';
import { matchesName, matchesRepository, restrictsRepository } from '../../text/patterns/glob.ts';
import { isSelected } from '../../text/patterns/selection.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { type AcceptQuestion, isFromOtherOrg, isPrivate, type ShareQuestion, toShareQuestion } from './questions.ts';
import type { AcceptRule, OrgRules, Policy, ShareRule } from './schema.ts';
import { toSharedEvent } from './shared-event.ts';

/** The first rule that allows something. */
type Verdict<R> = PolicyDenial | { readonly allowed: true; readonly rule: R };

/** Strings that YAML reads as plain scalars in any position. */
const PLAIN_SCALAR = /^[a-z][\w./-]*$/i;

/** Decides whether an event may be sent to a general of another org, and which parts of it. */
export function shareEvent(
  policy: Policy,
  { org, general, event }: { readonly org: string; readonly general: string; readonly event: MeshEvent },
  redact: Redact,
): ShareDecision {
  if (isFromOtherOrg(event)) {
    return {
      allowed: false,
      reason: 'another org sent this event, and such events are never forwarded',
      fix: 'Ask that org to share it.',
    };
  }
  if (event.type === INTERNAL_QUESTION_TYPE) {
    const reason = 'the question may contain the output of a node’s tools';
    return { allowed: false, reason, fix: 'Ask the partner yourself, with `mindmesh ask --partner`.' };
  }
  const verdict = decideShare(policy, toShareQuestion(org, general, event));
  if (!verdict.allowed) return verdict;
  const { name, fields, publish, code, diff } = verdict.rule;
  const shared = toSharedEvent(event, fields, redact);
  const grants = { ...(publish && { publish }), ...(code && { code }), ...(diff && { diff }) };
  return { allowed: true, rule: name, event: shared, ...grants };
}

/** Decides whether an offer of another org may reach a general of this one. */
export function acceptOffer(
  policy: Policy,
  org: string,
  { general, event: { kind } }: { readonly general: string; readonly event: Pick<BorderOffer['event'], 'kind'> },
): AcceptDecision {
  const verdict = decideAccept(policy, { org, general, kind });
  if (!verdict.allowed) return verdict;
  const { name, approval, runs } = verdict.rule;
  return { allowed: true, rule: name, needsApproval: approval === 'person', ...(runs && { runs }) };
}

/** Whether any rule shares events with this general of another org. */
export function isSharedWith(policy: Policy, org: string, general: string): boolean {
  return policy.get(org)?.share.some(({ generals }) => generals?.includes(general) ?? true) === true;
}

/** Whether every rule that shares events with this general of another org publishes its findings. */
export function isAlwaysPublished(policy: Policy, org: string, general: string): boolean {
  return (
    policy.get(org)?.share.every(({ generals, publish }) => publish || generals?.includes(general) === false) === true
  );
}

/** Whether any rule accepts offers of another org for this general. */
export function isAcceptedFrom(policy: Policy, org: string, general: string): boolean {
  return policy.get(org)?.accept.some(({ generals }) => generals.includes(general)) === true;
}

export function decideShare(policy: Policy, question: ShareQuestion): Verdict<ShareRule> {
  const { org, general, kind, repository } = question;
  const description = `${isPrivate(question) ? 'private ' : ''}${kind}${repository === '' ? '' : ` of ${repository}`}`;
  return decide(policy.get(org), org, {
    list: 'share',
    rules: (orgRules) => orgRules.share,
    unmetBy: (rule) => findUnmetShareConditions(rule, question),
    reason: `no rule shares ${description} with ${general} of ${org}`,
    line: () =>
      formatRuleLine({
        kinds: kind,
        ...(repository !== '' && { repositories: repository }),
        generals: general,
        ...(isPrivate(question) && { private: true }),
        ...(kind === 'question' && { fields: 'text' }),
      }),
  });
}

export function decideAccept(policy: Policy, { org, general, kind }: AcceptQuestion): Verdict<AcceptRule> {
  return decide(policy.get(org), org, {
    list: 'accept',
    rules: (orgRules) => orgRules.accept,
    unmetBy: (rule) => findUnmetAcceptConditions(rule, { general, kind }),
    reason: `no rule accepts ${kind} of ${org} for ${general}`,
    line: () => formatRuleLine({ generals: general, kinds: kind }),
  });
}

interface RuleSearch<R> {
  readonly list: 'share' | 'accept';
  readonly rules: (org: OrgRules) => readonly R[];
  /** Returns the conditions of a rule that are not met. */
  readonly unmetBy: (rule: R) => readonly string[];
  readonly reason: string;
  /** Returns a rule that would allow it. */
  readonly line: () => string;
}

function decide<R extends { readonly name: string }>(
  orgRules: OrgRules | undefined,
  org: string,
  { list, rules, unmetBy, reason, line }: RuleSearch<R>,
): Verdict<R> {
  if (orgRules === undefined) {
    return { allowed: false, reason: `the policy does not list ${org}`, fix: `Add ${org} to \`orgs\`, with its keys.` };
  }
  const tried = rules(orgRules).map((rule) => ({ rule, unmet: unmetBy(rule) }));
  const found = tried.find(({ unmet }) => unmet.length === 0);
  if (found !== undefined) return { allowed: true, rule: found.rule };
  const nearMiss = tried.find(({ unmet }) => unmet.length === 1);
  const change = nearMiss && `Change \`${nearMiss.unmet[0]}\` of the rule ${nearMiss.rule.name}, or add`;
  return { allowed: false, reason, fix: `${change ?? 'Add'} to \`orgs.${org}.${list}\`: ${line()}` };
}

function findUnmetShareConditions(rule: ShareRule, question: ShareQuestion): string[] {
  const { kind, general, severity, labels } = question;
  const conditions = {
    // A question may quote anything that a general has read, so a rule must list that kind explicitly.
    kinds: rule.kinds?.includes(kind) ?? kind !== 'question',
    fields: kind !== 'question' || rule.fields.includes('text'),
    repositories: rule.repositories && isRepositorySelected(rule.repositories, question),
    generals: rule.generals?.includes(general),
    labels: rule.labels && kind !== 'question' && isSelected(rule.labels, labels, matchesName),
    severity: rule.severity && severity !== undefined && rule.severity.includes(severity),
    private: rule.private || !isPrivate(question),
  };
  return listUnmet(conditions);
}

function findUnmetAcceptConditions(rule: AcceptRule, { general, kind }: Omit<AcceptQuestion, 'org'>): string[] {
  return listUnmet({ generals: rule.generals.includes(general), kinds: rule.kinds?.includes(kind) });
}

/** A missing condition is undefined, and met. */
function listUnmet(conditions: Readonly<Record<string, boolean | undefined>>): string[] {
  return Object.entries(conditions).flatMap(([key, isMet]) => (isMet === false ? [key] : []));
}

/** A renamed repository is shared by its current name, and excluded by either. */
function isRepositorySelected(patterns: readonly string[], { repository, knownAs }: ShareQuestion): boolean {
  const excluded = patterns.filter((pattern) => pattern.startsWith('!'));
  return (
    isSelected(patterns, [repository], matchesRepository) &&
    (excluded.length === 0 ||
      [repository, knownAs ?? repository].every((name) => isSelected(excluded, [name], restrictsRepository)))
  );
}

/** Returns a rule as one line of a list in YAML. */
function formatRuleLine(rule: Readonly<Record<string, string | boolean>>): string {
  const parts = Object.entries(rule).map(([key, value]) => `${key}: ${formatYamlValue(value)}`);
  return `\`- { ${parts.join(', ')} }\``;
}

function formatYamlValue(value: string | boolean): string {
  return typeof value === 'boolean' || PLAIN_SCALAR.test(value) ? String(value) : JSON.stringify(value);
}
