import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideRevert, type RevertInput } from '../../../../../../agents/runtime/outputs/release/revert.ts';
import type { ForgePullRequest } from '../../../../../../roles/ports/forge/forge.ts';

const SHA = 'a'.repeat(40);
const PULL: ForgePullRequest = {
  repository: 'acme/app',
  number: 7,
  title: 'X',
  body: '',
  state: 'closed',
  draft: false,
  merged: true,

  author: 'alice',
  association: 'MEMBER',
  labels: [],
  url: 'https://github.example/acme/app/pull/7',
  mergeSha: SHA,
  base: { ref: 'main', sha: SHA },
  head: { ref: 'feature/x', sha: 'b'.repeat(40) },
};
const QUESTION: RevertInput = {
  deployment: { environment: 'production', state: 'failure', ref: 'main', sha: SHA },
  pulls: [PULL],
  before: 'done',
  environments: ['production'],
};

test('general / revert / only what clearly broke something that was well is taken back', () => {
  const of = (deployment: Partial<RevertInput['deployment']>) => ({
    deployment: { ...QUESTION.deployment, ...deployment },
  });
  const cases: { id: string; but: Partial<RevertInput>; leave?: RegExp }[] = [
    { id: 'one pull request broke it', but: {} },
    { id: 'an error too', but: of({ state: 'error' }) },
    { id: 'it went well', but: of({ state: 'success' }), leave: /did not fail/ },
    { id: 'it is under way', but: of({ state: 'in_progress' }), leave: /did not fail/ },
    { id: 'an environment nobody named', but: of({ environment: 'preview-7' }), leave: /preview-7 are not reverted/ },
    { id: 'it was broken before', but: { before: 'failed' }, leave: /already broken/ },
    { id: 'nothing to go back to', but: { before: undefined }, leave: /no known good deployment/ },
    { id: 'pushed directly', but: { pulls: [] }, leave: /did not come from a pull request/ },
    {
      id: 'an older one of its pull request',
      but: { pulls: [{ ...PULL, mergeSha: 'c'.repeat(40) }] },
      leave: /did not come/,
    },
    {
      id: 'not merged',
      but: { pulls: [{ ...PULL, merged: false, mergeSha: undefined } as never] },
      leave: /did not come/,
    },
    { id: 'two became one commit', but: { pulls: [PULL, { ...PULL, number: 8 }] }, leave: /several/ },
    {
      id: 'it took something back itself',
      but: { pulls: [{ ...PULL, head: { ...PULL.head, ref: 'revert/5' } }] },
      leave: /itself/,
    },
  ];
  for (const { id, but, leave } of cases) {
    const decision = decideRevert({ ...QUESTION, ...but });
    if (leave === undefined) assert.deepEqual(decision, { revert: PULL }, id);
    else assert.match('leave' in decision ? decision.leave : '', leave, id);
  }
});
