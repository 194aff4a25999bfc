import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type CommentCommands, chooseReply } from '../../../../agents/people/command-reply.ts';
import { COMMAND_NAMES } from '../../../../roles/policy/command-table.ts';
import { findMisspeltCommand, parseCommands } from '../../../../roles/policy/commands.ts';

const CODE = 'c0dec0dec0de';
const APPROVER = { place: 'pull request', names: COMMAND_NAMES } as const;
const AUTHOR = { ...APPROVER, names: ['review', 'why', 'ask', 'help'] } as const;
const ON_ISSUE = { ...APPROVER, place: 'issue' } as const;

interface Case extends Partial<CommentCommands> {
  readonly text: string;
  readonly gets: RegExp | '+1' | 'eyes' | undefined;
}

const CASES: readonly Case[] = [
  { text: '/mindmesh ok', isDecisionRecorded: true, gets: '+1' },
  { text: '/mindmesh ok', code: CODE, gets: /^Nothing was approved\. .* comment `\/mindmesh ok c0dec0dec0de`\.$/ },
  { text: '/mindmesh ok', gets: /^Nothing was approved\. Wait for the comment that asks for approval/ },
  { text: '/mindmesh pause', gets: '+1' },
  { text: '/mindmesh review full\n/mindmesh why', gets: 'eyes' },
  { text: '/mindmesh aprove', gets: /^`\/mindmesh aprove` is not a command\. Commands: `review`, .*`ok \[HASH]`/ },
  { text: '/mindmesh aprove', usable: ON_ISSUE, gets: /Commands: `ok \[CODE]`, (?!.*override)/ },
  {
    text: '/mindmesh aprove',
    usable: AUTHOR,
    gets: /Commands: `review`, `review full`, `review SPECIALIST`, `why`, `ask QUESTION`, `help`\.$/,
  },
  { text: '/mindmesh ok', usable: AUTHOR, code: CODE, gets: /^Only people who may approve can use `\/mindmesh ok`\.$/ },
  { text: '/mindmesh fix', usable: ON_ISSUE, gets: /works on pull requests, not on issues\. To have an issue/ },
  { text: '/mindmesh ok with it', gets: /^The text after `\/mindmesh ok` was not understood\. Commands: / },
  { text: '/mindmesh review secuirty', gets: /^The text after `\/mindmesh review` was not understood\. .*`security`/ },
  { text: '/mindmesh aprove it', gets: /^`\/mindmesh aprove …` is not a command/ },
  { text: '/mindmesh', gets: /^`\/mindmesh` is not a command/ },
  { text: '/mindmesh pause\n/mindmesh `@all`', gets: /^`\/mindmesh` is not a command/ },
  { text: '/mindmesh ask why?', gets: 'eyes' },
  { text: '/mindmesh forget 0123abcd', gets: '+1' },
  { text: 'See /mindmesh aprove', gets: undefined },
  { text: '> /mindmesh aprove', gets: undefined },
  { text: '/mindmesher', gets: undefined },
];
for (const { text, gets, isDecisionRecorded = false, code, usable = APPROVER } of CASES) {
  test(`people / reply / ${JSON.stringify(text)} gets ${gets}`, () => {
    const reply = chooseReply({
      commands: parseCommands(text),
      usable,
      misspelt: findMisspeltCommand(text),
      isDecisionRecorded,
      code,
    });
    if (gets instanceof RegExp) {
      assert.ok(reply !== undefined && 'say' in reply);
      assert.match(reply.say, gets);
      assert.doesNotMatch(reply.say, /\n|@/, 'one line, which calls nobody');
    } else {
      assert.deepEqual(reply, gets && { react: gets });
    }
  });
}
