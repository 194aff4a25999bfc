import type { ExplainView, TaskView } from '../../../protocols/api/operator.ts';
import { nobodyBecause, shownTrust } from '../../../protocols/explain-words.ts';
import { incompleteStateOf, shownState } from '../../../protocols/incomplete.ts';
import { clean } from '../output/clean.ts';
import { facts } from '../output/facts.ts';
import { indent } from '../output/indent.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { clock, plural, shortDuration, shortPeer, took } from '../output/words.ts';
import { nodeName } from './candidates.ts';
import type { ExplainedView } from './explain-text.ts';
import { effectLine, taskPart } from './task.ts';
import { waitingLines } from './waiting.ts';

/** Tells the story of an event, from its arrival to its outcome. */
export const explainRendering: Rendering<ExplainedView> = {
  names: ({ eventId }) => [eventId],
  table: (view, look) =>
    [
      eventPart(view, look),
      decisionPart(view, look),
      ...view.tasks.map((task) => taskPart(view.askedBy ? withoutRule(task) : task, view.names ?? {}, look)),
      sharedPart(view, look),
      waitingLines(view.waiting, look),
      outcomePart(view, look),
    ]
      .filter((part) => part !== '')
      .join('\n'),
};

/** Another org chose the general, and the event part shows the rule that accepted it. */
function withoutRule({ rule: _rule, ...task }: TaskView): TaskView {
  return task;
}

function eventPart(view: ExplainedView, display: Display): string {
  const title = view.title === '' ? '' : `: ${clean(view.title)}`;
  const who = view.actor === '' ? '' : ` by ${view.actor}`;
  const rows: [string, string][] = [
    ['event', view.eventId],
    ['what', `${view.kind} (${view.type})${who}${view.trust === undefined ? '' : `, ${shownTrust(view)}`}`],
    ...optional('asked by', askedBy(view)),
    ...optional('text', view.withheld),
    ...(view.repository === '' ? [] : [['repository', view.repository] as [string, string]]),
    [
      'received',
      `${clock(view.receivedAt)} by ${nodeName(view.receivedBy, view.names ?? {})}, ${shortDuration(Math.max(0, display.now - view.receivedAt))} ago`,
    ],
    ...optional('truncated', cutOf(view)),
    ...(display.wide ? [['record', view.position] as [string, string]] : []),
  ];
  return `${display.paint.bold(clean(view.subject))}${title}\n${facts(rows, display)}`;
}

function decisionPart(view: ExplainView, display: Display): string {
  if (view.distributedAt === undefined) {
    return `Not distributed yet${view.owner === undefined ? ': no orchestrator has claimed it' : `: waiting for ${nodeName(view.owner, view.names ?? {})}`}.\n`;
  }
  const names = view.names ?? {};
  const after = took(Math.max(0, view.distributedAt - view.receivedAt));
  const by = view.distributedBy === undefined ? '' : ` by ${nodeName(view.distributedBy, names)}`;
  const rows: [string, string][] = [
    ['decided', `${after} after arrival${by}${(view.revision ?? 0) > 0 ? `, revision ${view.revision}` : ''}`],
    ...optional('rule', view.askedBy ? undefined : view.rule),
    ...(isNobodys(view) ? [['goes to', `nobody: ${nobodyBecause(view)}`] as [string, string]] : []),
    ...(view.reviewedFor ?? []).map(({ general, eventId }): [string, string] => [
      'reviewed',
      `${general} for ${eventId}`,
    ]),
    ...optional('strategy', view.strategy === '' ? undefined : view.strategy),
    ...optional('priority', view.priority),
    ...optional('owner', view.owner === undefined ? undefined : nodeName(view.owner, names)),
  ];
  return facts(rows, display);
}

/** Effects that several generals share, like the summary of a pull request. */
function sharedPart({ effects = [], names = {} }: ExplainView, { paint }: Display): string {
  if (effects.length === 0) return '';
  const lines = effects.map((effect) => `${effectLine(effect, names)}\n`);
  return `${paint.bold('For all tasks')}\n${indent(lines.join(''))}`;
}

function isNobodys({ tasks, waiting }: ExplainView): boolean {
  return tasks.length === 0 && waiting.length === 0;
}

function askedBy({ askedBy: asked }: ExplainView): string | undefined {
  if (asked === undefined) return undefined;
  const { org, peer, general, rule } = asked;
  const signer = peer === undefined ? '' : ` (signed by its node ${shortPeer(peer)})`;
  return clean(`the org ${org}${signer}, for ${general}; accepted by the rule ${rule}`);
}

function cutOf({ truncated, eventId }: ExplainView): string | undefined {
  // Only the bodies of webhooks are kept.
  const whole = eventId.startsWith('api:') ? '' : `; full body: mindmesh events body ${eventId}`;
  return truncated && `${truncated.join(', ')}${whole}`;
}

function optional(label: string, value: string | undefined): [string, string][] {
  return value === undefined ? [] : [[label, value]];
}

function outcomePart({ settled, tasks, waiting, receivedAt, names = {} }: ExplainView, { paint }: Display): string {
  const done = tasks.filter(({ state, result }) => state === 'done' && result?.incomplete === undefined).length;
  const count = `${done} of ${plural(tasks.length, 'task')} done`;
  if (settled === undefined) {
    const rest = waiting.length === 0 ? '' : `, waiting for ${plural(waiting.length, 'general')}`;
    return `${paint.yellow('open')}: ${count}${rest}${underWay(tasks)}.\n`;
  }
  const what = tasks.length === 0 ? 'nothing to do' : count;
  const state = shownState(settled.outcome, incompleteStateOf(tasks.flatMap(({ result }) => result ?? [])));
  const word = state === 'done' ? paint.green(state) : paint.red(clean(state));
  const by = settled.by === undefined ? '' : ` by ${nodeName(settled.by, names)}`;
  return `${word}: ${what}, settled ${took(Math.max(0, settled.at - receivedAt))} after arrival${by}.\n`;
}

function underWay(tasks: readonly TaskView[]): string {
  const open = tasks
    .filter(({ state }) => state !== 'done' && state !== 'superseded' && state !== 'dead')
    .map(({ slot, state }) => `${slot} ${state}`);
  return open.length === 0 ? '' : `; ${clean(open.join(', '))}`;
}
