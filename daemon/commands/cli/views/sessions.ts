import { plural } from '#lib/plural.ts';
import type { SessionLine, SessionOrderResult, SessionView } from '#protocols/api/people.ts';
import { describeOrderEffect } from '#protocols/display/order-text.ts';
import { optionalRow, renderFacts } from '../output/facts.ts';
import { formatAge, formatTimestamp, shortPeer } from '../output/humanize.ts';
import type { Paint } from '../output/paint.ts';
import type { Rendering } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';
import { type Column, renderTable } from '../output/table.ts';

const COLUMNS: readonly Column<SessionLine>[] = [
  { head: 'AGE', right: true, cell: ({ since }, { now }) => formatAge(since, now) },
  { head: 'SINCE', wide: true, cell: ({ since }) => formatTimestamp(since) },
  { head: 'STATE', cell: formatState, paint: ({ state }, paint) => pickColour(state, paint) },
  { head: 'SLOT', cell: ({ slot }) => slot },
  { head: 'SUBJECT', flexible: true, cell: ({ subject }) => subject },
  { head: 'NEXT STEP', cell: ({ step }) => step ?? '' },
  { head: 'STEPS', right: true, cell: ({ turn }) => (turn === undefined ? '' : String(turn)) },
  { head: 'MESSAGES', wide: true, right: true, cell: ({ said }) => String(said) },
  { head: 'ATTEMPTS', wide: true, right: true, cell: ({ attempts }) => String(attempts) },
  { head: 'NODE', cell: formatNode },
  { head: 'SESSION', wide: true, cell: ({ sessionId }) => sessionId ?? '' },
  { head: 'EVENT', id: true, cell: ({ eventId }) => eventId },
];

/** `-o name` prints event and slot, which the other `sessions` commands take. */
export const sessionsRendering: Rendering<readonly SessionLine[]> = {
  names: (lines) => lines.map(formatName),
  table: (lines, display) => renderTable(lines, COLUMNS, display),
};

export const sessionRendering: Rendering<SessionView> = {
  names: (view) => [formatName(view)],
  table: (view, display) => {
    const { conversation, words, actions = [] } = view;
    const working = actions.flatMap(({ order, refusal }) => (refusal ? [] : order));
    const noMessages = actions.find(({ order }) => order === 'steer')?.refusal;
    const rows: [string, string][] = [
      ['event', view.eventId],
      ['slot', view.slot],
      [
        'state',
        `${pickColour(view.state, display.paint)(sanitize(formatState(view)))} since ${formatTimestamp(view.since)}`,
      ],
      ...optionalRow('next step', view.step && `${sanitize(view.step)}, after ${plural(view.turn ?? 0, 'step')}`),
      ...optionalRow('session', view.sessionId),
      ['executions', String(view.attempts)],
      ['node', formatNode(view)],
      ...optionalRow('issue', conversation && `${conversation.status}, text ${conversation.textHash.slice(0, 12)}`),
      ...optionalRow('run', view.run),
      ...optionalRow('actions', working.join(', ') || undefined),
      ...optionalRow('no steering', noMessages && sanitize(`${noMessages.problem}. ${noMessages.fix}`)),
    ];
    const messages = words.map(({ at, by, text }) => `${formatTimestamp(at)} ${sanitize(by)}: ${sanitize(text)}\n`);
    return `${display.paint.bold(sanitize(view.subject))}\n${renderFacts(rows, display)}${messages.join('')}`;
  },
};

/** An order, the sessions that received it, and those on which it would have had no effect. */
export const orderedRendering: Rendering<SessionOrderResult> = {
  names: ({ eventId, slots }) => slots.map((slot) => `${eventId} ${slot}`),
  table: ({ order, eventId, slots, withRuns = [], refused = [] }) =>
    [
      ...slots.map((slot) => [slot, describeOrderEffect(order, withRuns.includes(slot))]),
      ...refused.map(({ slot, problem }) => [slot, `skipped, because ${sanitize(problem)}`]),
    ]
      .map(([slot, outcome]) => `${slot} of ${sanitize(eventId)}: ${outcome}\n`)
      .join(''),
};

function formatName({ eventId, slot }: SessionLine): string {
  return `${eventId} ${slot}`;
}

function formatState({ state, by }: SessionLine): string {
  return by === undefined || by === '' ? state : `${state} by ${by}`;
}

function formatNode({ node, nodeName }: SessionLine): string {
  return nodeName ?? (node === undefined ? '' : shortPeer(node));
}

function pickColour(state: string, paint: Paint): (text: string) => string {
  if (state === 'running') return paint.green;
  return state === 'failed' || state === 'cancelled' ? paint.red : paint.yellow;
}
