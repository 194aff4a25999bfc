import { test } from 'node:test';
import { type CommentCommands, chooseReply, OWN_ACCOUNT_REPLY } from '../../../agents/people/command-reply.ts';
import { formatDecision } from '../../../agents/people/decisions.ts';
import { describeOutcome, explainUnstarted } from '../../../agents/people/defined-commands.ts';
import { describeNoAgent, explainIneffectiveCommands } from '../../../agents/people/ineffective-commands.ts';
import { describeOverride, describeOverrides, describeRefusal } from '../../../agents/people/override-reply.ts';
import { OverrideRefusalSchema } from '../../../protocols/work/override.ts';
import type { Result } from '../../../protocols/work/result.ts';
import { COMMAND_NAMES } from '../../../roles/policy/command-table.ts';
import { findMisspeltCommand, parseCommands } from '../../../roles/policy/commands.ts';
import type { Task } from '../../../roles/replica/tables/event-history.ts';
import { projected, SELF } from '../../fakes/projected.ts';
import { distributionRecord } from '../../fakes/records.ts';
import { replyEvent } from '../../fakes/replies.ts';
import { HEADS } from '../../fakes/reviews.ts';
import { answered, assertPosts } from './posts.ts';

const PULL = { place: 'pull request', names: COMMAND_NAMES } as const;
const ISSUE = { ...PULL, place: 'issue' } as const;
const EVENT = replyEvent('/mindmesh override hotfix');
const DENIAL = { verdict: 'denied', by: 'ada', via: 'comment', reason: 'Not before the release.' } as const;
const NOBODY = { ...distributionRecord(1, [SELF]), slots: [], waiting: [] };

function reply(text: string, more: Partial<CommentCommands> = {}): string | undefined {
  const comment = { commands: parseCommands(text), misspelt: findMisspeltCommand(text), isDecisionRecorded: false };
  const chosen = chooseReply({ ...comment, usable: PULL, ...more });
  return chosen && 'say' in chosen ? chosen.say : undefined;
}

async function ineffective(text: string) {
  const comment = { event: replyEvent(text), distribution: NOBODY, receivedAt: 0 };
  return explainIneffectiveCommands(parseCommands(text), comment, { tables: await projected([]) } as never);
}

function unstarted(withheld?: { reason: string; limit?: number }) {
  const distribution = { ...NOBODY, withheld: withheld && [{ general: 'docs', ...withheld }] };
  const command = { name: 'docs', general: 'docs', title: 'Docs', applies: true };
  return explainUnstarted(command, { event: EVENT, distribution, receivedAt: 0 });
}

function outcome(result: Partial<Result>, state = 'done') {
  const task = { state, effects: [], done: { result: { ...answered('NO_REPLY'), ...result } } };
  return describeOutcome('docs', task as unknown as Task, EVENT);
}

test('posts / comment commands', async () => {
  const by = { by: 'ada', reason: 'hotfix', at: 0, eventId: EVENT.id };
  assertPosts('commands', {
    'Help on a pull request': reply('', { asksForHelp: true }),
    'Help on an issue': reply('', { asksForHelp: true, usable: ISSUE }),
    'Not understood': ['revew', 'pause now', 'review everything'].map((text) => reply(`/mindmesh ${text}`)),
    'Not allowed': [
      reply('/mindmesh ok', { usable: { ...PULL, names: ['help'] } }),
      reply('/mindmesh fix', { usable: ISSUE }),
      'say' in OWN_ACCOUNT_REPLY ? OWN_ACCOUNT_REPLY.say : undefined,
    ],
    'Nothing to act on': [
      reply('/mindmesh ok'),
      reply('/mindmesh ok', { code: 'c0dec0dec0de' }),
      reply('/mindmesh ok', { code: 'c0dec0dec0de', denial: formatDecision(DENIAL, (text) => text) }),
      reply('/mindmesh deny'),
      reply('', { unforgotten: ['c0ffee12'] }),
      await ineffective('/mindmesh pause'),
      await ineffective('/mindmesh prove\n/mindmesh fix'),
    ],
    'Nobody can do it': [await ineffective('/mindmesh review'), describeNoAgent('prove', EVENT, true)],
    Overridden: [
      describeOverride({ ...by, head: HEADS[0], base: 'main' }),
      describeOverride({ ...by, remark: 'aaaaaa' } as never),
    ],
    'Not overridden': [
      ...OverrideRefusalSchema.shape.code.options.map((code) =>
        describeRefusal({ code, head: HEADS[0], remark: 'aaaaaa' }, EVENT),
      ),
      describeOverrides(EVENT, await projected([])),
    ],
    'A team’s own command does not start': [unstarted(), unstarted({ reason: 'limit', limit: 30 })],
    'A team’s own command has ended': [
      ...['opened', 'updated', 'kept', 'declined'].map((each) =>
        outcome({ proposal: { subject: 'acme/app#9', outcome: each } as Result['proposal'] }),
      ),
      outcome({}),
      outcome({ chat: { title: 'Docs' } }),
      outcome({ engine: 'offline-rules' }),
      ...['limits', 'unchecked', 'edited', 'proposal'].map((cause) =>
        outcome({ incomplete: { state: 'partial', cause } }),
      ),
      outcome({}, 'dead'),
    ],
  });
});
