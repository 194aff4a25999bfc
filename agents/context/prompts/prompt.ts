import { omitUndefined } from '#lib/omit-undefined.ts';
import { truncate } from '#lib/truncate.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { findGeneralKind, hasTrait, UNROUTED_GENERAL } from '#protocols/generals.ts';
import { computeDigest } from '#protocols/ids.ts';
import { isCodeTool, type Manifest } from '#protocols/manifest.ts';
import type { NodeCard, OfferedGeneral } from '#protocols/presence.ts';
import { REPOSITORY_TASK_TYPE } from '#protocols/work/campaign.ts';
import { isProposalOutput } from '#protocols/work/proposal.ts';
import { getQuestionText } from '#protocols/work/question.ts';
import type { ReviewTeam } from '#protocols/work/review-team.ts';
import { isFiringAlert } from '#roles/policy/alerts.ts';
import type { Customisation, Templates } from '#roles/ports/templates.ts';
import { formatRemovals } from '#roles/text/markdown/removals.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';
import { type Redact, redactJson } from '#roles/text/secrets/redact.ts';
import { applyCustomisations, withInstructions } from './customised.ts';
import { isMarkdownGeneral } from './definitions.ts';
import { isProposing } from './proposing.ts';
import { findUsedCommand, isForChat, isLabelling, isReplying, isReviewTask } from './reply.ts';
import { classifyTopic, isAboutOpenPull, toTopicFlags } from './subject.ts';

export interface Prompts {
  readonly system: string;
  readonly user: string;
}

/** `role` and `task` hold the general-specific parts if `system` and `user` are shared by all shipped reviewers. */
export type ReviewPrompts = Prompts & { readonly role?: string; readonly task?: string };

export interface PromptOptions {
  readonly self: Pick<NodeCard, 'org' | 'cluster'>;
  readonly templates: Templates;
  readonly customisations?: ReadonlyMap<string, Customisation>;
  /** Manifest of the general, if it has one. */
  readonly manifest?: Manifest;
  /** Tools that the general may call. */
  readonly tools?: readonly string[];
  /** Whether the diff follows the user prompt. */
  readonly hasDiff?: boolean;
  readonly team?: ReviewTeam;
  /** Maximum characters of the event, for a model with a small context window. */
  readonly eventChars?: number;
  /** Masks secrets, because models are outside the mesh too. */
  readonly redact: Redact;
}

/** About 15 000 tokens: small models can read that much, and nearly every event fits without truncation. */
const MAX_PAYLOAD_CHARS = 60_000;

/**
 * Renders the prompts for an event. Only its enumerations and numbers appear in plain text. All of its texts are JSON,
 * which no line can break out of, between two markers whose digest depends on that JSON, so that its author cannot
 * predict them.
 * @throws MeshError `template-failed`
 */
export function renderPrompts(general: OfferedGeneral, event: MeshEvent, options: PromptOptions): Prompts {
  const context = buildPromptContext(general, event, options);
  const { templates } = options;
  const isQuestion = getQuestionText(event) !== undefined;
  const render = (part: string) =>
    templates.render(isQuestion ? `generals/_question/${part}` : resolveTemplate(general.name, part, options), context);
  return { system: render('system'), user: render('user') };
}

/**
 * Like `renderPrompts`, with an org's customisations applied.
 * @throws MeshError `template-failed`, `general-invalid`
 */
export async function renderCustomPrompts(
  general: OfferedGeneral,
  event: MeshEvent,
  options: PromptOptions,
): Promise<Prompts> {
  const { templates, customisations } = options;
  const { system, user } = renderPrompts(general, event, options);
  const context = buildPromptContext(general, event, options);
  const own = customisations?.get(general.name);
  const facts = { ...context, repository: event.repository };
  const folder = `generals/${general.name}`;
  return { system: await applyCustomisations(system, { folder, facts, context }, { templates, own }), user };
}

/**
 * Renders the prompts for a review of a diff. Those of shipped and Markdown generals begin with the same text, so that
 * providers cache it. An org's own templates and modules are written for the usual order, and keep it.
 * @throws MeshError `template-failed`, `general-invalid`
 */
export async function renderReviewPrompts(
  general: OfferedGeneral,
  event: MeshEvent,
  options: PromptOptions,
): Promise<ReviewPrompts> {
  const { templates, customisations } = options;
  const { name } = general;
  const own = customisations?.get(name);
  const hasModule = (own?.getDomainContext ?? own?.customizePrompt) !== undefined;
  const hasShippedPrompt = findGeneralKind(name) !== undefined || isMarkdownGeneral(name, options);
  if (hasModule || templates.isCustom?.(`generals/${name}`) === true || !hasShippedPrompt)
    return withReviewerDuties(await renderCustomPrompts(general, event, options), general, event, options);
  const context = buildPromptContext(general, event, options, true);
  const render = (template: string) => templates.render(template, context).trim();
  return {
    system: render('generals/_shared/reviewer'),
    user: render('generals/_shared/event'),
    role: withInstructions(render(resolveTemplate(name, 'system', options)), own).trim(),
    task: render(resolveTemplate(name, 'user', options)),
  };
}

/** An org's own prompt for the code reviewer may leave vulnerabilities to a specialist, which may not join. */
function withReviewerDuties(
  prompts: Prompts,
  general: OfferedGeneral,
  event: MeshEvent,
  options: PromptOptions,
): Prompts {
  if (options.team === undefined || !hasTrait(general.name, 'reads-first')) return prompts;
  const context = buildPromptContext(general, event, options);
  const duties = options.templates.render('generals/_shared/one-reviewer', context).trim();
  if (prompts.system.includes(duties)) return prompts;
  return { ...prompts, system: `${prompts.system.trimEnd()}\n\n${duties}\n` };
}

/** Falls back to the general-purpose prompt if a general has none of its own. */
function resolveTemplate(general: string, part: string, options: PromptOptions): string {
  if (isMarkdownGeneral(general, options)) return `generals/_markdown/${part}`;
  const own = `generals/${general}/${part}`;
  const exists = options.templates.has?.(own) ?? findGeneralKind(general) !== undefined;
  return exists ? own : `generals/${UNROUTED_GENERAL}/${part}`;
}

/**
 * Returns the variables of a general's templates.
 * @param shared whether they are for the prompt that all shipped reviewers share
 */
export function buildPromptContext(
  general: OfferedGeneral,
  event: MeshEvent,
  options: Omit<PromptOptions, 'templates'>,
  shared = false,
) {
  const { self, manifest, team, tools = [], redact, hasDiff = false, eventChars = MAX_PAYLOAD_CHARS } = options;
  const proposal = isProposing(manifest, event);
  const review =
    classifyTopic(event) === 'change' && (manifest ? isReviewTask(manifest, event, options) : isAboutOpenPull(event));
  const facts = shared && review ? selectReviewFacts(event) : selectFacts(event);
  const { payload, ...losses } = buildPayload(facts, event.repository, redact, Math.min(eventChars, MAX_PAYLOAD_CHARS));
  return {
    general: {
      name: general.name,
      title: manifest?.title ?? titleOf(general.name),
      specialisations: general.specialisations.join(', '),
    },
    node: { org: self.org, cluster: self.cluster },
    event: {
      kind: event.kind,
      severity: event.severity ?? '',
      actortype: event.actortype,
      authorassociation: event.authorassociation,
      authored: nameAuthoredPart(event),
      hops: event.hops,
      firing: isFiringAlert(event),
      ...losses,
    },
    about: toTopicFlags(event),
    tools: tools.join(', '),
    files: tools.includes('read_file'),
    kubernetes: tools.some((tool) => tool.startsWith('kube_')),
    leads: tools.includes('kube_leads'),
    code: tools.some(isCodeTool),
    metrics: tools.some((tool) => tool.startsWith('prometheus_')),
    diff: hasDiff,
    command: findUsedCommand(general.name, event, options) ?? '',
    review,
    reply: manifest !== undefined && isReplying(manifest, event, options),
    chat: manifest !== undefined && isForChat(manifest, event),
    proposal,
    brief: proposal && manifest?.output === 'pull-request',
    campaign: event.type === REPOSITORY_TASK_TYPE,
    shared,
    oneReviewer: team !== undefined,
    specialists: hasTrait(general.name, 'reads-first') ? (team?.specialists ?? []).join(', ') : '',
    followUp: event.data.question?.earlier !== undefined,
    lent: event.data.lentTo !== undefined,
    labels: manifest !== undefined && isLabelling(manifest, options) ? manifest.labels.join(', ') : '',
    lines: manifest !== undefined && showsLines(manifest, event, hasDiff),
    data: manifest?.data === undefined ? '' : JSON.stringify(manifest.data),
    payload,
    boundary: computeDigest([event.id, payload], 16),
    // Without a manifest, templates see that of the directory whose prompts are used.
    ...omitUndefined({ manifest }),
  };
}

/** Whether findings are about lines: of an open pull request, or of a push that is reviewed. */
export function showsLines({ output }: Manifest, event: MeshEvent, hasDiff: boolean): boolean {
  if (isProposalOutput(output)) return false;
  if (isAboutOpenPull(event)) return hasDiff || (output !== 'label' && output !== 'release-note');
  return event.data.push !== undefined && (output === 'review' || output === 'check-run');
}

/** Names the text whose author has the event's association. That author need not be the actor. */
function nameAuthoredPart({ data: { comment, review, pullRequest, issue } }: MeshEvent): string {
  if (comment !== undefined) return 'comment';
  if (review !== undefined) return 'review';
  if (pullRequest !== undefined || issue?.isPullRequest === true) return 'pull request';
  return issue === undefined ? '' : 'issue';
}

/** Returns a general's title for people. An operator's own general has only its name. */
export function titleOf(name: string): string {
  return findGeneralKind(name)?.title ?? name;
}

/** Limits for texts and lists, tried in this order until the payload fits. */
const TRUNCATION_LEVELS = [
  { chars: Number.POSITIVE_INFINITY, items: Number.POSITIVE_INFINITY },
  { chars: 8_000, items: 50 },
  { chars: 2_000, items: 20 },
  { chars: 500, items: 10 },
] as const;

export function selectFacts(event: MeshEvent): { readonly data?: object; readonly [fact: string]: unknown } {
  const { type, subject, repository, actor, time, source } = event;
  // `lentTo` holds the encrypted copy of the text and its proof. A diff follows the event, page by page. The summary
  // of an alert describes its changes.
  const { lentTo: _lentTo, diff: _diff, alertChanges: _changes, ...data } = event.data;
  if (type === REPOSITORY_TASK_TYPE) return { repository, time, defaultBranch: data.defaultBranch };
  const question = getQuestionText(event);
  const { earlier } = data.question ?? {};
  return question === undefined
    ? { type, subject, repository, actor, time, source, data }
    : { ...(earlier && { earlier, askedBy: actor }), question, repository, time };
}

/** Omits the ids, URLs, times and routing data that say nothing about a change, because every turn repeats them. */
function selectReviewFacts({ type, subject, actor, data }: MeshEvent): object {
  const { pullRequest: pull, issue, comment, review, defaultBranch, facts, truncated } = data;
  const { title, body, author, labels = [] } = pull ?? issue ?? {};
  const { draft, base, head, additions, deletions, changedFiles, commits } = pull ?? {};
  return omitUndefined({
    type,
    subject,
    actor,
    title,
    body,
    author,
    labels: labels.length > 0 ? labels : undefined,
    draft: draft || undefined,
    base: base?.ref,
    head: head?.ref,
    headRepository: head?.repository,
    defaultBranch,
    private: data.private,
    additions,
    deletions,
    changedFiles,
    commits,
    comment: comment && { author: comment.author, body: comment.body, path: comment.path, line: comment.line },
    review: review && { author: review.author, state: review.state, body: review.body },
    facts,
    truncated,
  });
}

/** Removes invisible text before truncating. `hidden` says how much was removed. */
function buildPayload(raw: object, repository: string, redact: Redact, maxChars: number) {
  const { value, removed } = cleanJson(raw, repository);
  const facts = redactJson(value, redact) as object;
  const { tag, element, invisible, bidi } = removed;
  // Comments, alt texts and link titles are part of ordinary descriptions.
  const removals = { hidden: formatRemovals(removed), suspicious: (tag ?? element ?? invisible ?? bidi) !== undefined };
  for (const [index, limits] of TRUNCATION_LEVELS.entries()) {
    const shown = index === 0 ? facts : { ...facts, shortened: limits };
    const payload = JSON.stringify(shown, (_key, value: unknown) => truncateValue(value, limits), 1);
    if (payload.length <= maxChars || index === TRUNCATION_LEVELS.length - 1)
      return { payload, cut: index > 0, ...removals };
  }
  return { payload: '{}', cut: true, ...removals };
}

function truncateValue(value: unknown, limits: { chars: number; items: number }): unknown {
  if (typeof value === 'string') return truncate(value, limits.chars);
  if (Array.isArray(value) && value.length > limits.items) return value.slice(0, limits.items);
  return value;
}
