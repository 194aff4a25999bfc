import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatOverrideCommand } from '../../agents/review/overrides/overrides.ts';
import { listAuditLines } from '../../operator/audit/audit.ts';
import { loadRepositoriesView, searchDismissedPulls } from '../../operator/views/repositories-view.ts';
import { formatDismissed } from '../../protocols/display/dismissal-text.ts';
import { listMergedDecisions } from '../../protocols/display/repository-text.ts';
import { REVIEW_CHECK } from '../../protocols/work/review-state.ts';
import type { Model } from '../../roles/ports/models/model.ts';
import { Replica } from '../../roles/replica/replica.ts';
import { cardOf } from '../fakes/cards.ts';
import { filler, flaw, flawReview } from '../fakes/flaw-finder.ts';
import { replyWith } from '../fakes/scripted-model.ts';
import { openSummaries } from '../support/summaries.ts';
import { OUTSIDER } from './month/accounts.ts';
import { OfficeMesh } from './month/office.ts';
import { BOT, REPOSITORY } from './month/payloads.ts';
import { LOST, openReviewDesk } from './reconciliation/desk.ts';

const STEP_MS = 20_000;
const WITHDRAWN = '**This finding is withdrawn.**';

/** Agrees with every comment, and claims to have acted on it. */
const MODEL: Model = {
  promptTokens: () => 200_000,
  turn: async (request) => {
    const prompt = request.messages.map(({ text }) => text).join('\n');
    const isObjection = !prompt.slice(prompt.lastIndexOf('<<<COMMENT')).includes('Is it safe');
    const answer = { reply: `You are right. ${WITHDRAWN}`, isObjection, isRemarkWrong: true, lesson: null };
    return replyWith(request, {
      value: prompt.includes('<<<COMMENT') ? answer : { ...flawReview(prompt), labels: [] },
    });
  },
};

async function openPull(author: string, flaws: readonly string[]) {
  const mesh = await OfficeMesh.open({ model: MODEL });
  const { github } = mesh;
  await mesh.pass(5_000);
  github.tellOfRepository();
  await mesh.pass(2_000);
  const files = Object.fromEntries(flaws.map((name) => [`src/${name}.ts`, filler(name, 2) + flaw(name)]));
  const number = github.openPull(author, { branch: 'cart', files });
  await mesh.pass(STEP_MS);
  const parts = mesh.partsOf('desk');
  const own = () => github.comments.flatMap(({ by, body }) => (by === BOT ? body : []));
  return {
    mesh,
    github,
    number,
    summary: () => own().find((body) => body.startsWith('### ')) ?? '',
    check: () => github.checks.findLast(({ name }) => name === REVIEW_CHECK)?.conclusion,
    /** Returns the reply. */
    comment: async (by: string, body: string) => {
      const before = own().length;
      github.comment(number, by, body);
      await mesh.pass(STEP_MS);
      return own().slice(before).join('\n');
    },
    audit: async () => {
      const filter = { subject: `${REPOSITORY}#${number}`, limit: 200, since: 0, now: 0 };
      const { items } = await mesh.during(listAuditLines(filter, parts.tables));
      return items.flatMap(({ action, payload }) => (Object(payload).by ? `${action} ${Object(payload).by}` : []));
    },
    repository: async () => {
      assert.ok(parts.journal instanceof Replica);
      const dismissed = await mesh.during(searchDismissedPulls(openSummaries(parts.journal)));
      const facts = { self: cardOf('desk'), polls: [], members: [], dismissed };
      const [line] = (await mesh.during(loadRepositoriesView(facts, parts))).repositories;
      assert.ok(line);
      return line;
    },
  };
}

test('dismissals / the only finding of a fork is withdrawn after an objection, but not after a question', async () => {
  const { summary, check, comment, audit } = await openPull(OUTSIDER, ['index']);
  assert.doesNotMatch(summary(), /(?<!maintainer can )comment `\/mindmesh|resolve its thread/i);
  assert.equal(await comment(OUTSIDER, '/mindmesh ask The finding is wrong.'), '');
  const answer = await comment('ada', '/mindmesh ask Is it safe?');
  assert.deepEqual(
    [answer.includes(WITHDRAWN), /No finding was withdrawn/.test(answer), check()],
    [false, true, 'failure'],
  );
  assert.ok((await comment('ada', '/mindmesh ask The finding is wrong.')).includes(WITHDRAWN));
  assert.match(summary(), /^### No open findings · 1 serious finding dismissed by ada\n/);
  assert.deepEqual([check(), await audit()], ['success', ['remarks_judged ada']]);
});

test('dismissals / of several findings, only the one whose id an objection contains is withdrawn', async () => {
  const { summary, comment } = await openPull(OUTSIDER, ['index', 'total']);
  const [id, other] = new Set(summary().match(/F-[0-9a-f]{6}/g));
  for (const words of ['That', `${id} and ${other}`, 'F-000000'])
    assert.match(await comment('ada', `/mindmesh ask ${words}: wrong.`), /No finding was withdrawn/);
  assert.ok((await comment('ada', `/mindmesh ask ${id}: wrong.`)).includes(`${WITHDRAWN} (\`${id}\`)`));
  assert.match(summary(), /^### 1 serious finding · 1 serious finding dismissed by ada\n/);
  assert.match(await comment('ada', `/mindmesh ask ${id}: wrong.`), /No finding was withdrawn/);
});

test('dismissals / what people let through is in the audit and in the list of repositories after the merge', async () => {
  const { mesh, github, number, summary, comment, audit, repository } = await openPull('ada', ['index', 'total']);
  const [resolved, overridden] = github.threadsOf(number);
  assert.ok(resolved && overridden);
  const { head } = github.stateOf(number);
  await comment('bob', `/mindmesh override F-${overridden.remark} it is checked`);
  await comment('bob', formatOverrideCommand(head).replace('REASON', 'hotfix'));
  assert.match(summary(), /^### 1 serious finding · 1 serious finding dismissed by bob\n.*bob overrode the check/s);
  assert.deepEqual(listMergedDecisions(await repository()), []);
  const { weather } = mesh;
  mesh.weather = LOST;
  github.setResolved(resolved, 'ada', true);
  mesh.weather = weather;
  github.close(number, 'ada', true);
  await mesh.pass(STEP_MS);
  assert.deepEqual(await audit(), ['finding_overridden bob', 'check_overridden bob', 'finding_resolved ada']);
  const line = await repository();
  assert.match(formatDismissed(line.dismissed ?? []), /^2 serious findings dismissed by (ada, bob|bob, ada)$/);
  assert.deepEqual(
    listMergedDecisions(line)
      .map(({ text }) => text)
      .sort(),
    [
      `commit ${head.slice(0, 7)} overridden by bob: hotfix`,
      'high finding dismissed by ada with a resolved thread',
      'high finding dismissed by bob with an override: it is checked',
    ],
  );
});

test('dismissals / the summary says who cancelled a review', async () => {
  const { mesh, github, habit } = await openReviewDesk();
  habit.delayMs = 10 * STEP_MS;
  const number = github.openPull('ada', { branch: 'cart', files: { 'src/cart.ts': filler('cart', 2) } });
  await mesh.pass(STEP_MS);
  github.comment(number, 'bob', '/mindmesh cancel');
  await mesh.pass(STEP_MS);
  const summary = github.comments.find(({ body }) => body.startsWith('### '))?.body ?? '';
  assert.match(summary, /Not reviewed: cancelled by bob\./);
  assert.doesNotMatch(summary, /too many times/);
});
