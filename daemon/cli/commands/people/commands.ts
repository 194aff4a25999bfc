import { textOf } from '../../args.ts';
import type { Command } from '../../command.ts';
import { ASKS_DAEMON, BY, CURSOR, GENERAL, LIMIT, WATCHES_DAEMON } from '../options.ts';
import { generalOf, given, slotOf, speakerOf } from '../requests.ts';
import { list, view } from '../view-command.ts';

const SESSION = {
  name: 'event',
  help: 'id of the event, or its end, or the id of the session',
  required: true,
} as const;

const SESSION_SLOT = { name: 'slot', help: 'one slot of the event; default: all active ones' } as const;

const SUBJECT = { name: 'subject', help: 'issue or pull request, e.g. acme/api#7', required: true } as const;

const HASH = {
  name: 'hash',
  help: 'code of the text, as `approvals ls` shows it, or the first 7 or more digits of its hash',
} as const;

/** Guide agents and answer their requests. */
export const PEOPLE_COMMANDS: readonly Command[] = [
  {
    name: 'sessions ls',
    summary: 'list the work that generals have in progress',
    options: [LIMIT, CURSOR, GENERAL, ...WATCHES_DAEMON],
    load: list('sessions', generalOf, async () => (await import('../../views/sessions.ts')).sessionsRendering),
  },
  {
    name: 'sessions show',
    summary: 'show one session: its progress, and the messages it got',
    operands: [SESSION, { name: 'slot', help: 'one slot of the event, if several are active' }],
    options: WATCHES_DAEMON,
    listedBy: 'sessions ls',
    load: view(
      (client, args) => client.session(slotOf(args)),
      async () => (await import('../../views/sessions.ts')).sessionRendering,
    ),
  },
  {
    name: 'sessions pause',
    summary: 'pause a session after its current step',
    about: 'Other work on the same subject continues.',
    operands: [SESSION, SESSION_SLOT],
    options: [BY, ...ASKS_DAEMON],
    listedBy: 'sessions ls',
    load: order('pause'),
  },
  {
    name: 'sessions resume',
    summary: 'continue a paused session where it stopped',
    operands: [SESSION, SESSION_SLOT],
    options: [BY, ...ASKS_DAEMON],
    listedBy: 'sessions ls',
    load: order('resume'),
  },
  {
    name: 'sessions cancel',
    summary: 'end a session for good; what it wrote outside stays',
    operands: [SESSION, SESSION_SLOT],
    options: [BY, ...ASKS_DAEMON],
    listedBy: 'sessions ls',
    load: order('cancel'),
  },
  {
    name: 'sessions steer',
    summary: 'send the agent a message, which it reads at its next turn',
    operands: [SESSION, { name: 'text', help: 'the message', required: true }],
    options: [
      { name: 'slot', type: 'text', value: 'SLOT', help: 'only to this slot of the event' },
      BY,
      ...ASKS_DAEMON,
    ],
    examples: [['mindmesh sessions steer 72d3162e "keep the public API as it is"', 'while the agent works']],
    listedBy: 'sessions ls',
    load: order('steer'),
  },
  {
    name: 'approvals ls',
    summary: 'list what waits for approval',
    options: [{ name: 'all', type: 'switch', help: 'include answered requests' }, LIMIT, CURSOR, ...WATCHES_DAEMON],
    load: list(
      'approvals',
      (args) => given(args, 'all'),
      async () => (await import('../../views/approvals.ts')).approvalsRendering,
    ),
  },
  {
    name: 'approvals approve',
    summary: 'approve a request: exactly the text that was asked about',
    about: 'Same as the comment `/mindmesh ok CODE` by a person who may approve on the issue or pull request.',
    operands: [SUBJECT, HASH],
    options: [BY, ...ASKS_DAEMON],
    examples: [['mindmesh approvals approve acme/api#7 1f0c9a2', 'the text with this code']],
    listedBy: 'approvals ls',
    load: answer('approved'),
  },
  {
    name: 'approvals deny',
    summary: 'deny a request, or withdraw an approval',
    operands: [SUBJECT, HASH],
    options: [{ name: 'reason', type: 'text', value: 'TEXT', help: 'reason, for the record' }, BY, ...ASKS_DAEMON],
    listedBy: 'approvals ls',
    load: answer('denied'),
  },
];

function order(order: 'pause' | 'resume' | 'cancel' | 'steer'): Command['load'] {
  return view(
    (client, args, terminal) =>
      client.orderSession({ ...slotOf(args), order, ...given(args, 'text'), ...speakerOf(args, terminal) }),
    async () => (await import('../../views/sessions.ts')).orderedRendering,
  );
}

function answer(verdict: 'approved' | 'denied'): Command['load'] {
  return view(
    (client, args, terminal) => {
      const subject = textOf(args, 'subject') ?? '';
      return client.approve({ subject, verdict, ...given(args, 'hash', 'reason'), ...speakerOf(args, terminal) });
    },
    async () => (await import('../../views/approvals.ts')).approvalRendering,
  );
}
