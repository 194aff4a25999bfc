import { plural } from '#lib/plural.ts';
import type { ExplainView, TaskView } from '#protocols/api/operator.ts';
import { formatSetStamp } from '#protocols/definitions/set-stamp.ts';
import {
  describeSkippedAlert,
  explainInvestigation,
  isSkippedAlert,
  toEventDisplayState,
} from '#protocols/display/alert-text.ts';
import { formatCampaignState } from '#protocols/display/campaign-text.ts';
import { formatEnding } from '#protocols/display/ending-text.ts';
import { formatCommand } from '#protocols/display/event-text.ts';
import { explainNoGeneral, explainWithheld, formatTrust } from '#protocols/display/explain-text.ts';
import { describeLearning } from '#protocols/display/learning-text.ts';
import { generalOfSlot } from '#protocols/ids.ts';
import { formatUsd } from '#protocols/work/cost.ts';
import { combineIncompleteStates } from '#protocols/work/incomplete.ts';
import type { Judgement, Verdict } from '#protocols/work/verdicts.ts';
import { optionalRow, renderFacts } from '../../../output/facts.ts';
import { formatElapsed, formatShortDuration, formatTimestamp, shortPeer } from '../../../output/humanize.ts';
import { indent, narrowDisplay } from '../../../output/indent.ts';
import type { Display, Rendering } from '../../../output/rendering.ts';
import { sanitize } from '../../../output/sanitize.ts';
import { nodeName } from '../../../views/candidates.ts';
import { renderEquipment } from '../../../views/capabilities.ts';
import { listReviewFacts } from '../../../views/review-state.ts';
import { renderNotes } from '../../../views/status.ts';
import { effectLine, renderTask } from '../../../views/task.ts';
import { renderWaiting } from '../../../views/waiting.ts';
import { renderCampaign } from './campaign-view.ts';
import type { ExplainViewWithText } from './explain-text.ts';
import { renderPartnerText } from './partner-text.ts';

/** Renders the history of an event, from its arrival to its outcome. */
export const explainRendering: Rendering<ExplainViewWithText> = {
  names: ({ eventId }) => [eventId],
  table: (view, display) =>
    view.campaign
      ? `${renderEvent(view, display)}\n${renderCampaign(view.eventId, view.campaign, display)}`
      : [
          renderEvent(view, display),
          view.sent === undefined ? '' : renderPartnerText(view.askedBy?.org ?? '', view.sent, display),
          renderDecision(view, display),
          renderCandidates(view, display),
          ...view.tasks.map((task) => renderTask(view.askedBy ? withoutRule(task) : task, view.names ?? {}, display)),
          ...(view.judgements ?? []).map((judgement) => renderJudgement(judgement, display)),
          renderSharedEffects(view, display),
          renderNotes('effects', view.unposted, display),
          renderWaiting(view.waiting, display),
          renderOutcome(view, display),
          renderEnding(view, display),
          renderUnfinishedReview(view, display),
        ]
          .filter((part) => part !== '')
          .join('\n'),
};

/** Another org chose the general, and the event part shows the rule that accepted it. */
function withoutRule({ rule: _rule, ...task }: TaskView): TaskView {
  return task;
}

function renderEvent(view: ExplainViewWithText, display: Display): string {
  const { campaign } = view;
  const name = campaign?.general ?? view.subject;
  const title = view.title === '' || view.title === name ? '' : `: ${sanitize(view.title)}`;
  const rows: [string, string][] = [
    ['event', view.eventId],
    ['what', formatKind(view)],
    ...optionalRow('state', campaign && formatCampaignState(campaign)),
    ...optionalRow('asked by', formatRequester(view)),
    ...optionalRow('asked by', formatParent(view)),
    ...optionalRow('question', view.question?.text === view.title ? undefined : view.question?.text),
    ...(view.question?.notAsked ?? []).map((reason): [string, string] => ['not asked', reason]),
    ...(view.taskText === view.title ? [] : (view.taskText?.split('\n') ?? [])).map((line): [string, string] => [
      'task',
      line,
    ]),
    ...optionalRow('text', view.withheld),
    ...(view.repository === '' ? [] : [['repository', view.repository] as [string, string]]),
    ...optionalRow('campaign', view.campaignId),
    ...view.tasks.flatMap(({ result }) =>
      optionalRow('proposal', result?.proposal && `${result.proposal.url} (${result.proposal.outcome})`),
    ),
    [
      'received',
      `${formatTimestamp(view.receivedAt)} by ${nodeName(view.receivedBy, view.names ?? {})}, ${formatShortDuration(Math.max(0, display.now - view.receivedAt))} ago`,
    ],
    ...optionalRow('truncated', formatTruncation(view)),
    ...(display.wide ? [['record', view.position] as [string, string]] : []),
  ];
  return `${display.paint.bold(sanitize(name))}${title}\n${renderFacts(rows, display)}`;
}

function formatKind(view: ExplainView): string {
  const { command, campaign, kind, type, actor, trust } = view;
  if (command !== undefined) return formatCommand(command, actor);
  const who = actor === '' ? '' : ` by ${actor}`;
  return campaign ? `campaign${who}` : `${kind} (${type})${who}${trust === undefined ? '' : `, ${formatTrust(view)}`}`;
}

function renderDecision(view: ExplainView, display: Display): string {
  if (view.distributedAt === undefined) {
    return `Not routed yet${view.owner === undefined ? ': no orchestrator has claimed it' : `: waiting for ${nodeName(view.owner, view.names ?? {})}`}.\n`;
  }
  const names = view.names ?? {};
  const after = formatElapsed(Math.max(0, view.distributedAt - view.receivedAt));
  const by = view.distributedBy === undefined ? '' : ` by ${nodeName(view.distributedBy, names)}`;
  const rows: [string, string][] = [
    ['decided', `${after} after arrival${by}${(view.revision ?? 0) > 0 ? `, revision ${view.revision}` : ''}`],
    ...optionalRow('rule', view.askedBy ? undefined : view.rule),
    ...optionalRow('definitions', view.definitions && formatSetStamp(view.definitions)),
    ...(hasNoRecipients(view) ? [['routed to', `no general: ${explainNoGeneral(view)}`] as [string, string]] : []),
    ...optionalRow('incident', view.alert?.incident),
    ...optionalRow('investigated', view.alert && explainInvestigation(view.alert, view.eventId)),
    ...(view.reviewedFor ?? []).map(({ general, eventId }): [string, string] => [
      'reviewed',
      `by ${general}, as part of event ${eventId}`,
    ]),
    ...(view.keptHome ?? []).map(({ general, org, rule }): [string, string] => [
      'not shared',
      `orgs.yaml does not allow sharing the event with ${general} of ${org} (rule ${rule})`,
    ]),
    ...optionalRow('skipped', hasNoRecipients(view) ? undefined : view.notStarted?.map(explainWithheld).join('; ')),
    ...describeLearning(view),
    ...optionalRow('strategy', view.strategy === '' ? undefined : view.strategy),
    ...optionalRow('priority', view.priority),
    ...optionalRow('owner', view.owner === undefined ? undefined : nodeName(view.owner, names)),
  ];
  return renderFacts(rows, display);
}

/** With a single candidate there was no choice to explain. */
function renderCandidates({ capabilities = {}, names = {} }: ExplainView, display: Display): string {
  const rows = Object.entries(capabilities).map(([peer, each]) => ({
    name: nodeName(peer, names),
    capabilities: each,
  }));
  if (rows.length < (display.wide ? 1 : 2)) return '';
  const table = renderEquipment(rows, narrowDisplay(display));
  return `${display.paint.bold('Current capabilities of the candidates')}\n${indent(table)}`;
}

/** Effects that several generals share, like the summary of a pull request. */
function renderSharedEffects({ effects = [], names = {} }: ExplainView, { paint }: Display): string {
  if (effects.length === 0) return '';
  const lines = effects.map((effect) => `${effectLine(effect, names)}\n`);
  return `${paint.bold('For all tasks')}\n${indent(lines.join(''))}`;
}

function renderEnding({ ending }: ExplainView, { paint }: Display): string {
  if (ending === undefined) return '';
  const lines = formatEnding(ending).map((line) => `${sanitize(line)}\n`);
  return `${paint.bold('The alerts have ended')}\n${indent(lines.join(''))}`;
}

function renderUnfinishedReview({ review }: ExplainView, display: Display): string {
  if (review === undefined) return '';
  return `${display.paint.bold('Current state of the pull request')}\n${renderFacts(listReviewFacts(review, display), display)}`;
}

function hasNoRecipients({ tasks, waiting }: ExplainView): boolean {
  return tasks.length === 0 && waiting.length === 0;
}

function formatRequester({ askedBy: requester }: ExplainView): string | undefined {
  if (requester === undefined) return undefined;
  const { org, peer, general, rule } = requester;
  const signer = peer === undefined ? '' : ` (signed by its node ${shortPeer(peer)})`;
  return sanitize(`org ${org}${signer}, for ${general}; accepted by rule ${rule}`);
}

function formatParent({ question }: ExplainView): string | undefined {
  const parent = question?.parent;
  return parent && `${generalOfSlot(parent.slot)} in ${parent.cluster}, for ${parent.eventId}`;
}

function formatTruncation({ truncated, eventId }: ExplainView): string | undefined {
  // Only the bodies of webhooks are kept.
  const fullBodyHint = eventId.startsWith('api:') ? '' : `; full body: mindmesh events body ${eventId}`;
  return truncated && `${truncated.join(', ')}${fullBodyHint}`;
}

function renderOutcome(
  { settled, tasks, waiting, receivedAt, alert, names = {} }: ExplainView,
  { paint }: Display,
): string {
  const done = tasks.filter(({ state, result }) => state === 'done' && result?.incomplete === undefined).length;
  const count = `${done} of ${plural(tasks.length, 'task')} done`;
  if (settled === undefined) {
    const waitingNote = waiting.length === 0 ? '' : `, waiting for ${plural(waiting.length, 'general')}`;
    return `${paint.yellow('open')}: ${count}${waitingNote}${formatOpenTasks(tasks)}.\n`;
  }
  const idle = alert !== undefined && isSkippedAlert(alert) ? describeSkippedAlert(alert) : 'nothing to do';
  const what = tasks.length === 0 ? idle : count;
  const incomplete = combineIncompleteStates(tasks.flatMap(({ result }) => result ?? []));
  const state = toEventDisplayState({ state: settled.outcome, incomplete, alert });
  const stateLabel =
    state === 'done' ? paint.green(state) : (state === 'grouped' ? paint.yellow : paint.red)(sanitize(state));
  const by = settled.by === undefined ? '' : ` by ${nodeName(settled.by, names)}`;
  return `${stateLabel}: ${what}, settled ${formatElapsed(Math.max(0, settled.at - receivedAt))} after arrival${by}.\n`;
}

function formatOpenTasks(tasks: readonly TaskView[]): string {
  const open = tasks
    .filter(({ state }) => state !== 'done' && state !== 'superseded' && state !== 'dead')
    .map(({ slot, state, hold }) => `${slot} ${hold ?? state}`);
  return open.length === 0 ? '' : `; ${sanitize(open.join(', '))}`;
}

/** Renders the verification of findings (what it rejected or merged, and why), or the withdrawal of a remark. */
function renderJudgement(judgement: Judgement, { paint }: Display): string {
  const { remarks, verdicts, unchecked, isSkipped, model, usage } = judgement;
  const cost = [
    ...(usage === undefined ? [] : [`${usage.promptTokens}+${usage.completionTokens} tokens`]),
    ...(usage?.costUsd ? [formatUsd(usage.costUsd)] : []),
  ];
  const checked = plural(remarks.length - (unchecked?.count ?? 0), 'finding');
  const lines = [
    ...(model === undefined ? [] : [[`${checked} checked by model ${model}`, ...cost].join(', ')]),
    ...(unchecked === undefined ? [] : [`${plural(unchecked.count, 'finding')} not checked: ${unchecked.problem}`]),
    ...(isSkipped ? [`not needed for ${plural(remarks.length, 'minor finding')} of one reviewer`] : []),
    ...verdicts.map(formatVerdict),
  ];
  const heading = remarks.length === 0 ? 'Findings' : 'Verification of findings';
  return `${paint.bold(heading)}\n${indent(lines.map((line) => `${sanitize(line)}\n`).join(''))}`;
}

function formatVerdict({ remark, outcome, into, title, reason }: Verdict): string {
  const what =
    outcome === 'merged' ? `merged into ${into}` : outcome === 'wrong-fix' ? 'suggested fix dropped' : outcome;
  return `${remark} ${what}: ${title}${reason === '' ? '' : ` (${reason})`}`;
}
