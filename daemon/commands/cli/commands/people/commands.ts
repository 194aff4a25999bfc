import { TOKEN_ROLES } from '#protocols/api/access.ts';
import { type Args, getString, usageError } from '../../args.ts';
import type { Command, CommandTable } from '../../command.ts';
import { BY, CURSOR, GENERAL, LIMIT, QUERY_OPTIONS, SEEN, WATCHABLE_QUERY_OPTIONS } from '../options.ts';
import { parseGeneralFilter, parseSlotRef, pickArgs, resolveActor } from '../requests.ts';
import { createListLoader, createViewLoader } from '../view-command.ts';

const SESSION = {
  name: 'event',
  help: 'event id or a unique suffix, or session id',
  required: true,
} as const;

const SESSION_SLOT = {
  name: 'slot',
  help: 'task of the event, e.g. security-general (default: all active tasks)',
} as const;

const SUBJECT = {
  name: 'subject',
  help: 'issue or pull request, e.g. acme/api#7, or the event of a campaign',
  required: true,
} as const;

const HASH = {
  name: 'hash',
  help: "code shown by `approvals ls`, or at least 7 leading digits of the text's hash",
} as const;

const NAME = { name: 'name', help: 'token name, identifying the person or program', required: true } as const;

/** Guide agents, answer their requests, and give people and programs access over HTTP. */
export const SESSION_COMMANDS: CommandTable = [
  { name: 'sessions', summary: 'Inspect, steer, pause and cancel agent sessions' },
  {
    name: 'sessions ls',
    summary: 'List the active sessions of generals',
    options: [LIMIT, CURSOR, GENERAL, ...WATCHABLE_QUERY_OPTIONS],
    load: createListLoader(
      'sessions',
      parseGeneralFilter,
      async () => (await import('../../views/sessions.ts')).sessionsRendering,
    ),
  },
  {
    name: 'sessions show',
    summary: "Show a session's progress and received messages",
    operands: [SESSION, { name: 'slot', help: 'task of the event, e.g. security-general, if several are active' }],
    options: WATCHABLE_QUERY_OPTIONS,
    listedBy: 'sessions ls',
    load: createViewLoader(
      (client, args) => client.session(parseSlotRef(args)),
      async () => (await import('../../views/sessions.ts')).sessionRendering,
    ),
  },
  {
    name: 'sessions pause',
    summary: 'Pause a session after its current step',
    about: 'Other work on the same pull request, issue or alert continues.',
    operands: [SESSION, SESSION_SLOT],
    options: [BY, ...QUERY_OPTIONS],
    listedBy: 'sessions ls',
    load: order('pause'),
  },
  {
    name: 'sessions resume',
    summary: 'Resume a paused session',
    operands: [SESSION, SESSION_SLOT],
    options: [BY, ...QUERY_OPTIONS],
    listedBy: 'sessions ls',
    load: order('resume'),
  },
  {
    name: 'sessions cancel',
    summary: 'Cancel a session permanently; its effects remain',
    operands: [SESSION, SESSION_SLOT],
    options: [BY, ...QUERY_OPTIONS],
    listedBy: 'sessions ls',
    load: order('cancel'),
  },
  {
    name: 'sessions steer',
    summary: "Send a message for the agent's next turn",
    about: 'Only a general’s own model reads messages. `sessions show` lists the actions that work for a session.',
    operands: [SESSION, { name: 'text', help: 'message to send', required: true }],
    options: [
      { name: 'slot', type: 'text', value: 'SLOT', help: 'send only to this task of the event, e.g. security-general' },
      BY,
      ...QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh sessions steer 72d3162e "keep the public API as it is"', 'Give a running agent an instruction'],
    ],
    listedBy: 'sessions ls',
    load: order('steer'),
  },
];

export const PEOPLE_COMMANDS: CommandTable = [
  { name: 'approvals', summary: 'List, approve and deny approval requests' },
  {
    name: 'approvals ls',
    summary: 'List pending approval requests',
    options: [
      { name: 'all', type: 'switch', help: 'include approved and denied requests' },
      LIMIT,
      CURSOR,
      ...WATCHABLE_QUERY_OPTIONS,
    ],
    load: createListLoader(
      'approvals',
      (args) => pickArgs(args, 'all'),
      async () => (await import('./approvals-view.ts')).approvalsRendering,
    ),
  },
  {
    name: 'approvals approve',
    summary: 'Approve the exact text of a request',
    about:
      'Equivalent to a `/mindmesh ok CODE` comment by an approver on the issue or pull request. For a campaign, approves all its pending briefs, and requires the code that `explain` shows.',
    operands: [SUBJECT, HASH],
    options: [SEEN, BY, ...QUERY_OPTIONS],
    examples: [['mindmesh approvals approve acme/api#7 1f0c9a2', 'Approve the request with this code']],
    listedBy: 'approvals ls',
    load: createVerdictLoader('approved'),
  },
  {
    name: 'approvals deny',
    summary: 'Deny a request, or withdraw an approval',
    operands: [SUBJECT, HASH],
    options: [{ name: 'reason', type: 'text', value: 'TEXT', help: 'reason to record' }, SEEN, BY, ...QUERY_OPTIONS],
    listedBy: 'approvals ls',
    load: createVerdictLoader('denied'),
  },
  {
    name: 'lessons',
    summary: 'List the lessons that maintainers taught the reviewers',
    isList: true,
    operands: [{ name: 'repository', help: 'repository, e.g. acme/api (default: all)' }],
    options: [LIMIT, CURSOR, ...WATCHABLE_QUERY_OPTIONS],
    load: createListLoader(
      'lessons',
      (args) => pickArgs(args, 'repository'),
      async () => (await import('./lessons-view.ts')).lessonsRendering,
    ),
  },
  {
    name: 'lessons forget',
    summary: 'Forget a lesson permanently',
    about: 'Equivalent to a `/mindmesh forget ID` comment by an approver in its repository.',
    operands: [{ name: 'id', help: 'id of the lesson', required: true }],
    options: [BY, ...QUERY_OPTIONS],
    listedBy: 'lessons',
    load: createViewLoader(
      (client, args, terminal) =>
        client.forgetLesson({ id: getString(args, 'id') ?? '', ...resolveActor(args, terminal) }),
      async () => (await import('./lessons-view.ts')).forgottenRendering,
    ),
  },
  { name: 'token', summary: 'Manage API tokens' },
  {
    name: 'token create',
    summary: 'Create a bearer token and print it once',
    about:
      'A viewer has read-only access. An operator can also act on approvals, sessions, runs, retries, replays and events. An admin can also manage tokens and apply definitions. An applier can only read and apply definitions, and try or start their generals. The token is valid on this node only.',
    operands: [NAME],
    options: [
      { name: 'role', type: 'text', choices: TOKEN_ROLES, help: 'role of the token', fallback: 'viewer' },
      { name: 'expires', type: 'text', value: 'TIME', help: 'lifetime of the token, e.g. 90d', fallback: 'never' },
      ...QUERY_OPTIONS,
    ],
    examples: [
      ['mindmesh token create ci --role operator --expires 90d', 'Create a token for a pipeline that replays events'],
      ['mindmesh token create generals --role applier', 'Create a token for a pipeline that runs `mindmesh apply`'],
    ],
    load: createViewLoader(
      async (client, args) => {
        const role = TOKEN_ROLES.find((each) => each === getString(args, 'role')) ?? 'viewer';
        return client.createToken({ name: getString(args, 'name') ?? '', role, ...(await expiryOf(args)) });
      },
      async () => (await import('./tokens-view.ts')).newTokenRendering,
    ),
  },
  {
    name: 'token list',
    summary: "List a node's tokens with their roles and last use",
    options: QUERY_OPTIONS,
    load: createViewLoader(
      (client) => client.tokens(),
      async () => (await import('./tokens-view.ts')).tokensRendering,
    ),
  },
  {
    name: 'token revoke',
    summary: 'Revoke a token immediately',
    operands: [NAME],
    options: QUERY_OPTIONS,
    listedBy: 'token list',
    load: createViewLoader(
      (client, args) => client.revokeToken(getString(args, 'name') ?? ''),
      async () => (await import('./tokens-view.ts')).revokedRendering,
    ),
  },
];

function order(order: 'pause' | 'resume' | 'cancel' | 'steer'): Command['load'] {
  return createViewLoader(
    (client, args, terminal) =>
      client.orderSession({ ...parseSlotRef(args), order, ...pickArgs(args, 'text'), ...resolveActor(args, terminal) }),
    async () => (await import('../../views/sessions.ts')).orderedRendering,
  );
}

function createVerdictLoader(verdict: 'approved' | 'denied'): Command['load'] {
  return createViewLoader(
    async (client, args, terminal) => {
      const { sendDecision } = await import('../decide.ts');
      const subject = getString(args, 'subject') ?? '';
      const request = { subject, verdict, ...pickArgs(args, 'hash', 'reason'), ...resolveActor(args, terminal) };
      return sendDecision((fields) => client.approve({ ...request, ...fields }), args, terminal);
    },
    async () => (await import('./approvals-view.ts')).approvalRendering,
  );
}

/** `--expires 90d` as milliseconds. @throws MeshError `usage` */
async function expiryOf(args: Args): Promise<{ readonly expiresIn?: number }> {
  const text = getString(args, 'expires');
  if (text === undefined) return {};
  // Loaded only here, because few commands need it.
  const { parseDuration } = await import('#protocols/settings/units.ts');
  const expiresIn = parseDuration(text);
  if (expiresIn) return { expiresIn };
  throw usageError(`--expires takes a duration like 12h or 90d, not ${text}`);
}
