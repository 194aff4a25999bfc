import { EVENT_STATES } from '#protocols/api/event-state.ts';
import { KINDS, SEVERITIES, TRUST_LEVELS } from '#protocols/events/event-constants.ts';
import { TASK_LINE_STATES } from '#protocols/work/task-states.ts';
import { getString, isOn } from '../../args.ts';
import type { CommandTable } from '../../command.ts';
import {
  CONFIG_FILE,
  CURSOR,
  GENERAL,
  LIMIT,
  OUTPUT_OPTIONS,
  QUERY_OPTIONS,
  REPOSITORY,
  SEEN,
  WATCHABLE_QUERY_OPTIONS,
} from '../options.ts';
import {
  noteMissingEvents,
  parseDeadLetterSelection,
  parseGeneralFilter,
  parseSearchQuery,
  pickArgs,
} from '../requests.ts';
import { createListLoader, createViewLoader } from '../view-command.ts';

const KIND = { name: 'kind', type: 'text', choices: KINDS, value: 'KIND', help: 'filter by event kind' } as const;

const SUBJECT = {
  name: 'subject',
  type: 'text',
  value: 'SUBJECT',
  help: 'filter by issue or pull request, e.g. acme/api#7',
} as const;

const STATE = {
  name: 'state',
  type: 'text',
  choices: EVENT_STATES,
  value: 'STATE',
  help: 'filter by event state',
} as const;

const SEARCH_OPTIONS = [
  { name: 'search', type: 'text', value: 'WORDS', help: 'search titles, texts, answers and findings' },
  { name: 'person', type: 'text', value: 'LOGIN', help: 'search by actor or author' },
  {
    name: 'severity',
    type: 'text',
    choices: SEVERITIES,
    value: 'LEVEL',
    help: 'search by minimum severity of a finding or alert',
  },
  { name: 'since', type: 'text', value: 'TIME', help: 'search by maximum age, e.g. 2h or 7d' },
  { name: 'all', type: 'switch', help: 'include housekeeping events and events caused by the mesh itself' },
] as const;

const EVENT = { name: 'event', help: 'event id, or a unique prefix or suffix', required: true } as const;

const SLOT = {
  name: 'slot',
  help: 'task of the event, e.g. security-general (default: all dead-lettered tasks)',
} as const;

const CAUSE = { name: 'cause', type: 'text', value: 'ID', help: 'filter by cause id, as shown by `dlq ls`' } as const;

/** Either one event, or many dead letters. */
const DEAD_LETTERS = {
  operands: [{ name: EVENT.name, help: `${EVENT.help}; or use --cause, --general or --all` }, SLOT],
  options: [CAUSE, GENERAL, { name: 'all', type: 'switch', help: 'select all dead letters' }, SEEN, ...QUERY_OPTIONS],
  listedBy: 'dlq ls',
} as const;

/** Follow events and their tasks, and retry or replay them. */
export const EVENT_COMMANDS: CommandTable = [
  {
    name: 'explain',
    summary: 'Show what happened to an event, pull request, issue or incident',
    featured: 'work',
    operands: [{ ...EVENT, help: `${EVENT.help}; or a pull request or issue, e.g. acme/api#7` }],
    options: WATCHABLE_QUERY_OPTIONS,
    examples: [
      ['mindmesh explain acme/api#7', 'Show the findings, timeline and cost of a pull request'],
      ['mindmesh explain github:72d3162e-cc78-11e3-81ab-4c9367dc0958', 'Show the full history of an event'],
      ['mindmesh explain 5f0c1a9e', 'Show the cause and the next step of an incident, by the id of any of its alerts'],
      ['mindmesh explain upgrade-node', 'Show the newest campaign of a general, by repository'],
    ],
    listedBy: 'events',
    load: async () => {
      const { createExplainer } = await import('./explain/explain-text.ts');
      const { explainEventOrSubject } = await import('#protocols/api/explain-any.ts');
      const explain = createExplainer();
      return createViewLoader(
        (client, args) =>
          explainEventOrSubject(
            getString(args, 'event') ?? '',
            (id) => explain(client, id),
            (subject) => client.subject({ subject }),
          ),
        async () => (await import('./explain/subject-view.ts')).eventOrSubjectRendering,
      )();
    },
  },
  {
    name: 'incidents',
    summary: 'List incidents, the most severe first',
    about: 'Pass the id of an incident to `mindmesh explain` to see it, or to `mindmesh incident` to act on it.',
    isList: true,
    options: [
      { name: 'all', type: 'switch', help: 'include incidents that have ended' },
      { ...LIMIT, fallback: '50' },
      CURSOR,
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    load: () => import('./incidents.ts'),
  },
  {
    name: 'events',
    summary: 'List or search events',
    featured: 'work',
    about:
      'Searches omit housekeeping events and events caused by the mesh itself. So does the table, unless it is filtered by kind, subject or state. The kind `question` is a question from `mindmesh ask`, a schedule or a general. What people write on the forge, questions included, is `review_commented` (in a thread on the code), `pr_commented` or `issue_commented`.',
    isList: true,
    options: [
      { ...LIMIT, fallback: '50' },
      CURSOR,
      KIND,
      REPOSITORY,
      SUBJECT,
      STATE,
      ...SEARCH_OPTIONS,
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh events --search "sql injection" --severity high --since 3d', 'Search events and their answers'],
      ['mindmesh events --kind review_commented', 'List comments in review threads'],
    ],
    load: createListLoader(
      'events',
      parseSearchQuery,
      async () => (await import('./events-view.ts')).eventsRendering,
      noteMissingEvents,
    ),
  },
  {
    name: 'events tail',
    summary: 'Stream new and updated events until Ctrl-C',
    options: [KIND, REPOSITORY, SUBJECT, STATE, ...QUERY_OPTIONS],
    load: () => import('./events-tail.ts'),
  },
  {
    name: 'events body',
    summary: 'Print the original request body of an event',
    about:
      'Only events too large for a record have a stored body; `explain` lists the truncated fields. The body may be stored on any node of the organisation.',
    operands: [EVENT],
    options: QUERY_OPTIONS,
    examples: [['mindmesh events body github:72d3162e > payload.json', 'Save the original GitHub payload']],
    listedBy: 'events',
    load: () => import('./events-body.ts'),
  },
  {
    name: 'emit',
    summary: 'Sign a payload and send it as a GitHub webhook',
    about:
      'Without --url, sends to the same node as other commands: the configured one (mindmesh.yaml in the current directory), the running `mindmesh dev`, or the local service, in that order. Standard input also accepts {"id", "name", "payload"}, the format of @octokit/webhooks.',
    operands: [{ name: 'payload', help: 'payload file, or - for standard input' }],
    options: [
      { name: 'event', short: 'e', type: 'text', value: 'NAME', help: 'GitHub event name, e.g. pull_request' },
      { name: 'delivery', type: 'text', value: 'ID', help: 'delivery id', fallback: 'a random id' },
      { name: 'url', type: 'text', value: 'URL', help: 'webhook URL' },
      {
        name: 'node',
        type: 'text',
        value: 'NAME',
        help: 'send to the running `mindmesh dev`, ignoring the configuration',
      },
      { name: 'secret-file', type: 'text', value: 'FILE', help: 'file containing the webhook secret' },
      { name: 'secret-env', type: 'text', value: 'NAME', help: 'environment variable containing the webhook secret' },
      ...OUTPUT_OPTIONS,
      CONFIG_FILE,
    ],
    examples: [
      [
        'mindmesh emit --event pull_request payload.json',
        'Send to the node configured in this directory, or to the dev mesh',
      ],
    ],
    load: () => import('./emit.ts'),
  },
  {
    name: 'routes',
    summary: 'List the rules that route events to generals',
    featured: 'mesh',
    about:
      'Shows the routes of the orchestrators, on any node: your own, and the built-in ones that matched an event in the last 7 days. -o wide shows every route in full. Warns if the orchestrators have different routes, or if the routes of this node have no effect.',
    isList: true,
    options: WATCHABLE_QUERY_OPTIONS,
    load: () => import('./routes.ts'),
  },
  {
    name: 'routes test',
    summary: 'Show how an event would be routed, without sending it',
    operands: [{ name: 'event', help: 'id of an existing event, or a unique prefix or suffix' }],
    options: [
      { name: 'kind', type: 'text', choices: KINDS, value: 'KIND', help: 'event kind' },
      { name: 'repository', type: 'text', value: 'OWNER/NAME', help: 'repository of the event' },
      { name: 'label', type: 'list', value: 'LABEL', help: 'pull request or issue label' },
      { name: 'alert-label', type: 'list', value: 'NAME=VALUE', help: 'label of a new alert' },
      { name: 'branch', type: 'text', value: 'BRANCH', help: 'branch of the event', fallback: 'main' },
      { name: 'trust', type: 'text', choices: TRUST_LEVELS, help: 'trust level of the actor', fallback: 'member' },
      { name: 'severity', type: 'text', choices: SEVERITIES, help: 'alert severity' },
      {
        name: 'payload',
        type: 'text',
        value: 'FILE',
        help: 'GitHub payload file; use with --github-event',
      },
      { name: 'github-event', type: 'text', value: 'NAME', help: 'GitHub event of the payload, e.g. pull_request' },
      ...QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh routes test --kind pr_created --repository acme/api', 'Test the routing of a new pull request'],
    ],
    listedBy: 'events',
    load: () => import('./routes-test.ts'),
  },
  {
    name: 'replay',
    summary: 'Replay an event',
    about: 'Creates a new event with its own id and the original as its cause. All effects are repeated.',
    operands: [EVENT],
    options: [
      {
        name: 'to',
        type: 'text',
        value: 'GENERAL',
        help: 'send only to this general, ignoring the routes',
        listedBy: 'generals',
      },
      { name: 'dry-run', type: 'switch', help: 'show the routing without replaying' },
      ...QUERY_OPTIONS,
    ],
    listedBy: 'events',
    load: createViewLoader(
      (client, args) => {
        const dryRun = isOn(args, 'dry-run');
        return client.replay({
          id: getString(args, 'event') ?? '',
          ...pickArgs(args, 'to'),
          ...(dryRun && { dryRun }),
        });
      },
      async () => (await import('./replay-view.ts')).replayedRendering,
    ),
  },
];

export const TASK_COMMANDS: CommandTable = [
  {
    name: 'tasks',
    summary: 'List unfinished tasks and their assignees',
    about:
      'Covers every unsettled event of the organisation, and reviews that wait for a retry. Finished tasks and permanently failed reviews (given-up) are shown only with --state.',
    isList: true,
    options: [
      LIMIT,
      CURSOR,
      { name: 'state', type: 'text', choices: TASK_LINE_STATES, value: 'STATE', help: 'filter by task state' },
      GENERAL,
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    examples: [['mindmesh tasks --state waiting', 'List tasks that no node can take yet']],
    load: createListLoader(
      'tasks',
      (args) => ({ ...pickArgs(args, 'state'), ...parseGeneralFilter(args) }),
      async () => (await import('./tasks-view.ts')).tasksRendering,
    ),
  },
  { name: 'dlq', summary: 'List, retry and drop dead letters' },
  {
    name: 'dlq ls',
    summary: 'List dead letters, grouped by cause',
    options: [LIMIT, CURSOR, CAUSE, GENERAL, ...WATCHABLE_QUERY_OPTIONS],
    load: createListLoader(
      'deadLetters',
      parseDeadLetterSelection,
      async () => (await import('./dlq-view.ts')).deadLettersRendering,
    ),
  },
  {
    name: 'dlq show',
    summary: "Show an event's dead letters and their causes",
    operands: [EVENT, SLOT],
    options: QUERY_OPTIONS,
    listedBy: 'dlq ls',
    load: () => import('./dlq-show.ts'),
  },
  {
    name: 'dlq retry',
    summary: 'Retry dead letters, or an unfinished review',
    about:
      'Keeps the event and its tasks, and resets the attempt count and the deadline. Also starts a failed task that waits for its next attempt, and ends the pause of its general. With a pull request instead of EVENT, retries its pending or permanently failed review now.',
    ...DEAD_LETTERS,
    examples: [
      ['mindmesh dlq retry acme/api#7', 'Retry the review of a pull request now'],
      ['mindmesh dlq retry --cause 5f0c1a9e', 'Retry all dead letters with the same cause'],
      ['mindmesh dlq retry --all', 'Retry all dead letters'],
    ],
    load: async () => ({ run: (await import('./dlq-order.ts')).createDlqHandler('retry') }),
  },
  {
    name: 'dlq drop',
    summary: 'Drop dead letters; they remain in the log',
    ...DEAD_LETTERS,
    load: async () => ({ run: (await import('./dlq-order.ts')).createDlqHandler('drop') }),
  },
];
