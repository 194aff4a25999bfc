import { plural } from '#lib/plural.ts';
import type { EffectView, TaskView } from '#protocols/api/operator.ts';
import type { RunLine } from '#protocols/api/run.ts';
import { formatSetStamp } from '#protocols/definitions/set-stamp.ts';
import { describeAwaited, describeOtherNodes, formatNeeds } from '#protocols/display/capability-text.ts';
import { describeContextFull } from '#protocols/display/context-text.ts';
import { describeEffect } from '#protocols/display/effect-text.ts';
import { describeLargestFiles } from '#protocols/display/explain-text.ts';
import { describeOfflineHolder } from '#protocols/display/offline-text.ts';
import { formatOmittedFindings } from '#protocols/display/omitted-findings.ts';
import { describeTeamwork } from '#protocols/display/specialist-text.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatUsd } from '#protocols/work/cost.ts';
import {
  findReachedLimit,
  formatCause,
  formatUnreadFiles,
  NOT_NEEDED,
  toDisplayState,
  toTaskDisplayState,
} from '#protocols/work/incomplete.ts';
import type { Answer, Finding, LentBy, Result } from '#protocols/work/result.ts';
import { formatElapsed, formatShortDuration, formatTimestamp, shortPeer } from '../output/humanize.ts';
import { indent, narrowDisplay } from '../output/indent.ts';
import type { Paint } from '../output/paint.ts';
import type { Display } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';
import { textWidth, wrap, wrapHanging } from '../output/wrap.ts';
import { listTreeLines } from './asked-tree.ts';
import { nodeName, renderCandidateTable } from './candidates.ts';

type Names = Readonly<Record<string, string>>;

/** Renders one slot of an event: the candidates, the attempts and the result. */
export function renderTask(task: TaskView, names: Names, display: Display): string {
  const why = [task.rule && `rule ${task.rule}`, task.strategy, task.priority].filter(Boolean).join(', ');
  const state = task.hold ?? toTaskDisplayState(task.state, task.result);
  const head = `${display.paint.bold(sanitize(task.slot))} ${paintState(state, display.paint)(sanitize(state))}`;
  const lines = [
    ...placementLines(task, names, display),
    ...workLines(task, names, display.paint),
    ...offerLines(task, names, display),
    ...(task.run === undefined ? [] : [runLine(task.run, display)]),
    ...(task.effects ?? []).map((effect) => effectLine(effect, names)),
    ...(task.handedBack ?? []).map((peer) => `handed back by ${nodeName(peer, names)}`),
    ...(task.round === undefined
      ? []
      : [`retried ${task.round === 1 ? 'once' : `${task.round} times`} by an operator`]),
    ...(task.supersededBy === undefined ? [] : [`superseded by the newer event ${sanitize(task.supersededBy)}`]),
    ...(task.dead === undefined ? [] : [`${display.paint.red('dead letter')}: ${sanitize(task.dead)}`]),
    ...approvalLines(task, display.paint),
    ...offlineLines(task, display),
    ...outlookLines(task, display),
    ...contextLines(task, display),
    ...(task.result === undefined ? [] : resultLines(task.result, display)),
    ...interimLines(task, display),
    ...(task.tree === undefined ? [] : listTreeLines(task.tree, display, textWidth(display))),
  ];
  const body = [
    renderCandidateTable(task.candidates, names, narrowDisplay(display)),
    ...lines.map((line) => `${line}\n`),
  ].join('');
  return `${head}${why === '' ? '' : ` (${sanitize(why)})`}\n${indent(body)}`;
}

/** The needs of a task matter if a node does not meet them; otherwise only `-o wide` shows them. */
function placementLines(task: TaskView, names: Names, display: Display): string[] {
  const { needs = [], candidates } = task;
  const showsNeeds = needs.length > 0 && (display.wide || candidates.some(({ missing }) => missing !== undefined));
  return [
    ...describeOtherNodes(task, (peer) => nodeName(peer, names)),
    ...(showsNeeds ? [`needs ${formatNeeds(needs)}`] : []),
  ].flatMap((line) => wrapHanging('', sanitize(line), textWidth(display), 2));
}

/** One line for the common case: the node that accepted the task did it at the first attempt. */
function workLines({ state, acceptedBy, attempts }: TaskView, names: Names, paint: Paint): string[] {
  const [only, ...others] = attempts;
  if (only !== undefined && others.length === 0 && only.by === acceptedBy && only.error === undefined) {
    return [`accepted and started by ${nodeName(only.by, names)}`];
  }
  const accepted = acceptedBy === undefined ? [] : [`accepted by ${nodeName(acceptedBy, names)}`];
  const attempted = attempts.map((attempt) => attemptLine(attempt, names, paint));
  return state === 'accepted' ? [...attempted, ...accepted] : [...accepted, ...attempted];
}

function attemptLine({ number, by, error }: TaskView['attempts'][number], names: Names, paint: Paint): string {
  const outcome = error === undefined ? '' : `: ${paint.red('failed')}, ${sanitize(error)}`;
  return `attempt ${number} on ${nodeName(by, names)}${outcome}`;
}

/** Omits the reason of a failure, which the attempt shows. */
function runLine({ run, phase, branches, cluster, attempt, since }: RunLine, { now, paint }: Display): string {
  const location = `in ${sanitize(cluster)} on ${sanitize(branches.join(', '))}`;
  const again = attempt === 1 ? '' : `, attempt ${attempt}`;
  return `coding agent ${run} ${paint.bold(phase)} ${location}, for ${formatShortDuration(Math.max(0, now - since))}${again}`;
}

function approvalLines({ awaits }: TaskView, { yellow }: Paint): string[] {
  if (awaits === undefined) return [];
  const { org, subject = '', textHash = '' } = awaits;
  const whom = org === undefined ? 'an approval' : `approval by ${org}`;
  const how = org === undefined ? `: \`mindmesh approvals approve ${subject} ${textHash.slice(0, 12)}\`` : '';
  return [`${yellow('waiting')} for ${sanitize(`${whom}${how}`)}`];
}

function offlineLines({ offline }: TaskView, display: Display): string[] {
  if (offline === undefined) return [];
  const text = sanitize(describeOfflineHolder(offline, display.now));
  return wrapHanging(`${display.paint.yellow('note')} `, text, textWidth(display));
}

function contextLines({ contextFull }: TaskView, display: Display): string[] {
  if (contextFull === undefined) return [];
  const text = sanitize(describeContextFull(contextFull));
  return wrapHanging(`${display.paint.yellow('note')} `, text, textWidth(display));
}

/** When the task resumes, and what a person can do until then. */
function outlookLines({ putOffUntil = 0, waitsFor, fix }: TaskView, display: Display): string[] {
  const { now, paint } = display;
  const until = `until ${formatTimestamp(putOffUntil)}; run \`mindmesh dlq retry\` to resume it now`;
  const postponed = putOffUntil > now ? [`${paint.yellow('postponed')} ${until}`] : [];
  const waits =
    waitsFor &&
    `${paint.yellow('waiting')} for ${sanitize(describeAwaited(waitsFor))}, next retry at ${formatTimestamp(waitsFor.until)}`;
  const lines = waits === undefined ? postponed : [...postponed, waits];
  return fix === undefined ? lines : [...lines, ...wrapHanging('fix: ', sanitize(fix), textWidth(display))];
}

/** Kinds whose id means something to a reader: a commit, label names, an issue number. */
const KINDS_WITH_READABLE_ID = ['branch', 'merge', 'label', 'sub-issue'];

/** Renders an effect: `commented on acme/app#7: https://… (by prod-1, 1 duplicate removed)`. */
export function effectLine(effect: EffectView, names: Names): string {
  const { kind, intended, ref, doneBy, removed } = effect;
  const action = sanitize(describeEffect(effect));
  const last = intended.at(-1);
  if (ref === undefined) return `${action}: planned${last ? ` by ${nodeName(last.by, names)}` : ''}, not confirmed yet`;
  const link = ref.url ?? (KINDS_WITH_READABLE_ID.includes(kind) ? ref.id : '');
  const notes = [
    ...(doneBy === undefined ? [] : [`by ${nodeName(doneBy, names)}`]),
    ...(removed === 0 ? [] : [`${plural(removed, 'duplicate')} removed`]),
  ].join(', ');
  return `${action}${link && `: ${sanitize(link)}`}${notes && ` (${notes})`}`;
}

/** Offers matter until a node accepts the task; later only `-o wide` shows them. */
function offerLines({ offers, acceptedBy }: TaskView, names: Names, { wide, now }: Display): string[] {
  if (acceptedBy !== undefined && !wide) return [];
  return offers.map(
    ({ to, at, answer }) =>
      `offered to ${nodeName(to, names)} ${formatShortDuration(Math.max(0, now - at))} ago: ${sanitize(answer)}`,
  );
}

function interimLines({ interim }: TaskView, display: Display): string[] {
  if (interim === undefined) return [];
  return ['leads, until a model answers:', ...answerLines(interim.answer, display, textWidth(display))];
}

function resultLines(result: Result, display: Display): string[] {
  const { answer, lentBy } = result;
  const usage = lentBy?.usage ?? result.usage;
  const width = textWidth(display);
  const model = `model ${result.model ?? ''}`.trim();
  const agent = result.agent && `the coding agent ${result.agent}${result.model === undefined ? '' : `, ${model},`}`;
  const service = result.endpoint && `the service ${result.endpoint}`;
  const rules = result.isFromLeads ? 'the leads' : 'the fixed rules';
  const engine = agent ?? service ?? (getAnswerer(result).judges ? model : rules);
  const cost = [
    `in ${formatElapsed(result.durationMs)}`,
    ...(usage.promptTokens + usage.completionTokens === 0
      ? []
      : [`${usage.promptTokens}+${usage.completionTokens} tokens`]),
    ...(usage.costUsd === 0 ? [] : [formatUsd(usage.costUsd)]),
  ].join(', ');
  const isAnswered = result.passed === undefined || getAnswerer(result).judges;
  const outcome = isAnswered ? `answered by ${engine}` : 'skipped without a model call';
  const who = lentBy === undefined ? outcome : `${outcome} ${isAnswered ? 'of' : 'by'} org ${lentBy.org}`;
  return [
    `${sanitize(who)} ${cost}${result.degraded === undefined ? '' : ` (${sanitize(result.degraded)})`}`,
    ...(lentBy === undefined ? [] : lentLines(lentBy, width)),
    ...(result.definitions === undefined
      ? []
      : wrapHanging('', sanitize(`instructions of ${formatSetStamp(result.definitions)}`), width, 2)),
    ...describeTeamwork(result).flatMap((line) => wrapHanging('', sanitize(line), width, 2)),
    ...incompleteLines(result, width),
    ...describeLargestFiles(result).flatMap((line) => wrapHanging('', sanitize(line), width, 2)),
    ...[...(result.notes ?? []), ...(result.caveats ?? [])].flatMap((note) =>
      wrapHanging(`${display.paint.yellow('note')} `, sanitize(note), width),
    ),
    ...answerLines(answer, display, width, result.change !== undefined),
  ];
}

/** @param hasVerdict whether the summary has a verdict on changes, whose lines are kept apart */
export function answerLines(answer: Answer, display: Display, width: number, hasVerdict = false): string[] {
  return [
    ...wrap(sanitize(answer.summary, hasVerdict ? '\n' : ''), width),
    ...answer.findings.flatMap((finding) => findingLines(finding, display.paint, width)),
    ...(answer.omitted === undefined ? [] : [formatOmittedFindings(answer.omitted)]),
    ...answer.recommendations.flatMap((text) => wrapHanging('→ ', sanitize(text), width)),
    ...(display.wide
      ? [`confidence ${Math.round(answer.confidence * 100)}%, ${plural(answer.findings.length, 'finding')}`]
      : []),
  ];
}

/** Describes what is missing from a result and why, and which files were skipped. */
function incompleteLines({ incomplete, degraded, skipped, review }: Result, width: number): string[] {
  const skippedLines = skipped === undefined ? [] : [`skipped as generated, vendored or binary: ${skipped.join(', ')}`];
  if (incomplete === undefined) return skippedLines.flatMap((line) => wrapHanging('', sanitize(line), width, 2));
  const { state, problem, retryAt } = incomplete;
  const unread = formatUnreadFiles(incomplete);
  const limit = findReachedLimit(problem ?? degraded);
  const why =
    limit === undefined
      ? `${formatCause(incomplete)}${problem === undefined ? '' : ` (${problem})`}`
      : `the general reached its own limit: ${problem ?? degraded}`;
  const givenUp =
    review === undefined
      ? []
      : ['no more retries: comment `/mindmesh review` on the pull request to request another review'];
  return [
    `${toDisplayState('done', state)}, because ${why}`,
    ...(limit === undefined ? [] : [`fix: raise ${limit} in the general’s Markdown file or manifest`]),
    ...(unread === '' ? [] : [`not fully read: ${unread}`]),
    ...(retryAt === undefined
      ? givenUp
      : [`will be retried by ${formatTimestamp(retryAt)}, unless a newer commit replaces it`]),
    ...skippedLines,
  ].flatMap((line) => wrapHanging('', sanitize(line), width, 2));
}

/** Shows how the event reached another org, and how its operators can find it. The cost in the line above is theirs. */
function lentLines({ org, peer, rule, task, run }: LentBy, width: number): string[] {
  const signer = `signed by node ${shortPeer(peer)} of ${org}`;
  const text = `shared by rule ${rule}, ${signer}; ${org} can look it up with \`mindmesh explain ${task}\``;
  const patch = run && `apply its patch: \`mindmesh runs output --patch ${run} | git apply\``;
  return [...wrap(sanitize(text), width), ...(patch === undefined ? [] : [sanitize(patch)])];
}

function findingLines({ severity, title, detail, where, line }: Finding, paint: Paint, width: number): string[] {
  const colour =
    severity === 'critical' || severity === 'high' ? paint.red : severity === 'medium' ? paint.yellow : paint.dim;
  const mark = severity.padEnd('critical '.length);
  const location = where === undefined ? '' : ` [${sanitize(where)}${line === undefined ? '' : `:${line}`}]`;
  const lines = detail
    .split('\n')
    .map((each) => sanitize(each))
    .filter(Boolean);
  const head = `${sanitize(title)}${location}`;
  if (lines.length <= 1) return wrapHanging(colour(mark), `${head}: ${lines.join('')}`, width);
  const below = lines.flatMap((each) => wrapHanging(' '.repeat(mark.length + 2), each, width));
  return [...wrapHanging(colour(mark), head, width), ...below];
}

export function paintState(state: string, paint: Paint): (text: string) => string {
  if (state === 'done' || state === 'superseded' || state === NOT_NEEDED) return paint.green;
  return state === 'dead' || state === 'failed' || state === 'not done' ? paint.red : paint.yellow;
}
