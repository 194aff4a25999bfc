import { EVENT_STATES } from '../../../../protocols/api/event-state.ts';
import { KINDS } from '../../../../protocols/event-words.ts';
import { isOn, textOf } from '../../args.ts';
import type { Command } from '../../command.ts';
import { ASKS_DAEMON, CURSOR, GENERAL, LIMIT, REPOSITORY, WATCHES_DAEMON } from '../options.ts';
import { eventsQuery, generalOf, given, selectionOf } from '../requests.ts';
import { list, view } from '../view-command.ts';

const KIND = { name: 'kind', type: 'text', choices: KINDS, value: 'KIND', help: 'only events of this kind' } as const;

const SUBJECT = {
  name: 'subject',
  type: 'text',
  value: 'SUBJECT',
  help: 'only this issue or pull request, e.g. acme/api#7',
} as const;

const STATE = {
  name: 'state',
  type: 'text',
  choices: EVENT_STATES,
  value: 'STATE',
  help: 'only events in this state',
} as const;

/** Same as in `roles/operator/work/task-lines.ts`. */
const TASK_STATES = ['waiting', 'offered', 'accepted', 'running', 'failed', 'done', 'superseded', 'dead'];

const EVENT = { name: 'event', help: 'id of the event, or its beginning or end', required: true } as const;

const SLOT = { name: 'slot', help: 'one slot of the event; default: all that were given up' } as const;

const CAUSE = { name: 'cause', type: 'text', value: 'ID', help: 'only this cause, as `dlq ls` names it' } as const;

/** Either one event, or many dead letters. */
const DEAD_LETTERS = {
  operands: [{ name: EVENT.name, help: `${EVENT.help}; or use --cause, --general or --all` }, SLOT],
  options: [CAUSE, GENERAL, { name: 'all', type: 'switch', help: 'all dead letters' }, ...ASKS_DAEMON],
  listedBy: 'dlq ls',
} as const;

/** Follow events and their tasks, and retry or replay them. */
export const WORK_COMMANDS: readonly Command[] = [
  {
    name: 'explain',
    summary: 'show where an event went, why, and what came of it',
    operands: [EVENT],
    options: WATCHES_DAEMON,
    examples: [['mindmesh explain github:72d3162e-cc78-11e3-81ab-4c9367dc0958', 'the whole story of one event']],
    listedBy: 'events',
    load: async () => {
      const { explaining } = await import('../../views/explain-text.ts');
      const explain = explaining();
      return view(
        (client, args) => explain(client, textOf(args, 'event') ?? ''),
        async () => (await import('../../views/explain.ts')).explainRendering,
      )();
    },
  },
  {
    name: 'events',
    summary: 'list the newest events',
    options: [{ ...LIMIT, fallback: '50' }, CURSOR, KIND, REPOSITORY, SUBJECT, STATE, ...WATCHES_DAEMON],
    load: list('events', eventsQuery, async () => (await import('../../views/events.ts')).eventsRendering),
  },
  {
    name: 'events tail',
    summary: 'follow events as they arrive and change, until ctrl-C',
    options: [KIND, REPOSITORY, SUBJECT, STATE, ...ASKS_DAEMON],
    load: () => import('./events-tail.ts'),
  },
  {
    name: 'events body',
    summary: 'print the body of an event as its sender posted it',
    about:
      'Only events too long for a record have one: `explain` names the fields that were cut. Any node of the org may hold the body.',
    operands: [EVENT],
    options: ASKS_DAEMON,
    examples: [['mindmesh events body github:72d3162e > payload.json', 'the payload as GitHub sent it']],
    listedBy: 'events',
    load: () => import('./events-body.ts'),
  },
  {
    name: 'tasks',
    summary: 'list the work that is still to do, and who does it',
    about: 'Lists the tasks of every unsettled event of the org; without --state only those that have not ended.',
    options: [
      LIMIT,
      CURSOR,
      { name: 'state', type: 'text', choices: TASK_STATES, value: 'STATE', help: 'only tasks in this state' },
      GENERAL,
      ...WATCHES_DAEMON,
    ],
    examples: [['mindmesh tasks --state waiting', 'work that no node offers to do']],
    load: list(
      'tasks',
      (args) => ({ ...given(args, 'state'), ...generalOf(args) }),
      async () => (await import('../../views/tasks.ts')).tasksRendering,
    ),
  },
  {
    name: 'dlq ls',
    summary: 'list the work that was given up, by cause',
    options: [LIMIT, CURSOR, CAUSE, GENERAL, ...WATCHES_DAEMON],
    load: list(
      'deadLetters',
      selectionOf,
      async () => (await import('../../views/dead-letters.ts')).deadLettersRendering,
    ),
  },
  {
    name: 'dlq show',
    summary: 'show what was given up for an event, and why',
    operands: [EVENT, SLOT],
    options: ASKS_DAEMON,
    listedBy: 'dlq ls',
    load: () => import('./dlq-show.ts'),
  },
  {
    name: 'dlq retry',
    summary: 'retry work that was given up',
    about:
      'The event and its slots stay the same; all attempts and the full deadline are available again. Work that is postponed until a budget is free resumes at once.',
    ...DEAD_LETTERS,
    examples: [
      ['mindmesh dlq retry --cause 5f0c1a9e', 'everything that failed for one reason'],
      ['mindmesh dlq retry --all', 'everything that was given up'],
    ],
    load: async () => ({ run: (await import('./dlq-order.ts')).orderVerb('retry') }),
  },
  {
    name: 'dlq drop',
    summary: 'remove given-up work from the list; the log keeps it',
    ...DEAD_LETTERS,
    load: async () => ({ run: (await import('./dlq-order.ts')).orderVerb('drop') }),
  },
  {
    name: 'replay',
    summary: 'replay an event',
    about: 'Creates a new event with its own id, which names the old one as its cause. All effects happen again.',
    operands: [EVENT],
    options: [
      {
        name: 'to',
        type: 'text',
        value: 'GENERAL',
        help: 'only to this general, whatever the routes say',
        listedBy: 'generals',
      },
      { name: 'dry-run', type: 'switch', help: 'only show where the event would go' },
      ...ASKS_DAEMON,
    ],
    listedBy: 'events',
    load: view(
      (client, args) => {
        const dryRun = isOn(args, 'dry-run');
        return client.replay({ id: textOf(args, 'event') ?? '', ...given(args, 'to'), ...(dryRun && { dryRun }) });
      },
      async () => (await import('../../views/replayed.ts')).replayedRendering,
    ),
  },
  {
    name: 'locks',
    summary: 'list the branches that runs write to, and who waits for them',
    about: 'A run gets all its branches at once, the oldest run first. The home cluster of the repository decides.',
    options: [REPOSITORY, ...WATCHES_DAEMON],
    load: view(
      (client, args) => client.locks(given(args, 'repository')),
      async () => (await import('../../views/locks.ts')).locksRendering,
    ),
  },
];
