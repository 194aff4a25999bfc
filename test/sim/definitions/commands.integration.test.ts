import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HOUR_MS } from '../../../protocols/time.ts';
import { MAX_STARTS_PER_HOUR } from '../../../protocols/work/triggers.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { filler, flaw, flawReview } from '../../fakes/flaw-finder.ts';
import { APP, OUTSIDER, PRIVATE_MEMBER, READER } from '../month/accounts.ts';
import { BOT } from '../month/payloads.ts';
import { MODEL_FAILURES, openReviewDesk } from '../reconciliation/desk.ts';

const SOON_MS = 10_000;
const EXPLAIN = { explain: 'when: { command: explain }' };
const ISSUE = { title: 'Slow cart', body: 'It takes a minute.' };

/** Applies generals, given by their front matter. Each answers with `own.summary`. */
async function openOffice(generals: Record<string, string>) {
  const own = { summary: 'The answer.', findings: [] as object[], prompts: [] as string[] };
  const optIn = { from: [peerNamed('desk')], routing: { reviewers: 'one', digest: 'local' } } as const;
  const desk = await openReviewDesk({ optIn }, (prompt) => {
    if (!prompt.includes('Do the own job')) return { ...flawReview(prompt), labels: [] };
    own.prompts.push(prompt);
    return { summary: own.summary, findings: own.findings, recommendations: [], confidence: 0.9, labels: ['seen'] };
  });
  const { mesh, github } = desk;
  const files = Object.entries(generals).map(([name, settings]) => ({
    name: `${name}.md`,
    text: `---\n${settings}\n---\nDo the own job.\n`,
  }));
  await mesh.during((mesh.nodeOf('desk').sets ?? assert.fail()).write({ files, by: 'alice', replaces: undefined }));
  await mesh.pass(SOON_MS);
  const decisions = () => mesh.records.filter((each) => each.type === 'distribution');
  return {
    ...desk,
    own,
    decisions,
    withheld: () =>
      decisions().flatMap(({ withheld = [] }) => withheld.map((each) => `${each.general} ${each.reason}`)),
    settle: async (number: number) => {
      await mesh.pass(SOON_MS);
      return number;
    },
    /** Returns the replies. */
    say: async (number: number, text: string, by = 'ada') => {
      github.comment(number, by, text);
      const { length } = github.comments;
      await mesh.pass(SOON_MS);
      return github.comments
        .slice(length)
        .map(({ body }) => body.replace(/\s*<!--.*/s, ''))
        .join('\n');
    },
  };
}

test('commands / a general answers each of its commands on an issue, and nobody else does', async () => {
  const { github, say, settle, own, decisions } = await openOffice(EXPLAIN);
  const issue = await settle(github.openIssue('ada', ISSUE));
  const { length } = decisions();
  for (const by of ['ada', PRIVATE_MEMBER])
    assert.equal(await say(issue, '/mindmesh explain the cause\nin short', by), '### Explain\n\nThe answer.');
  assert.match(own.prompts[1] ?? '', /the cause\\nin short.*started you with `\/mindmesh explain`/s);
  const started = decisions()
    .slice(length)
    .flatMap(({ slots }) => slots.map(({ general }) => general));
  assert.deepEqual(started, ['explain', 'explain']);
  assert.deepEqual(
    github.reactions.map(({ content }) => content),
    ['eyes', 'eyes'],
  );

  github.editComment(github.comments.find(({ by }) => by === 'ada')?.id ?? '', '/mindmesh explain again');
  for (const by of [OUTSIDER, READER, APP, BOT]) await say(issue, '/mindmesh explain', by);
  await say(issue, '> /mindmesh explain');
  assert.equal(own.prompts.length, 2);
});

test('commands / whoever types a command gets an answer', async () => {
  const { github, say, settle, own, habit } = await openOffice({
    ...EXPLAIN,
    bugs: 'when: { command: find-bugs, labels: bug }',
    far: 'when: { command: far }\nwhere: [mars]',
    sort: 'when: { command: sort }\noutput: label\nlabels: [seen]',
  });
  const pull = await settle(github.openPull('ada', { branch: 'cart', files: { 'cart.ts': filler('cart', 2) } }));
  own.summary = 'NO_REPLY';
  for (const [command, reply] of [
    ['help', /^(?!.*find-bugs).*\| `\/mindmesh explain \[TEXT]` \| Runs “Explain” \|/s],
    ['explian it', /is not a command\. Did you mean `\/mindmesh explain`\?/],
    ['explain', /^`\/mindmesh explain` has nothing to report\.$/],
    ['explain\n/mindmesh why', /has nothing to report/],
    ['find-bugs', /^`\/mindmesh find-bugs` is not available here/],
    ['far', /^No agent is available.*queued/],
    ['sort', /^`\/mindmesh sort` has set labels\.$/],
  ] as const)
    assert.match(await say(pull, `/mindmesh ${command}`), reply);
  habit.failure = MODEL_FAILURES.refused;
  assert.match(await say(pull, '/mindmesh explain'), /^`\/mindmesh explain` did not finish, because/);
  Object.assign(habit, { failure: undefined, delayMs: 6 * SOON_MS });
  await say(pull, '/mindmesh explain');
  assert.match(await say(pull, '/mindmesh cancel'), /^`\/mindmesh explain` failed or was cancelled/);
});

test('commands / the answer to a command in a review thread goes there, and does not pass the check', async () => {
  const { github, settle, own, check } = await openOffice(EXPLAIN);
  const pull = await settle(github.openPull('ada', { branch: 'cart', files: { 'src/cart.ts': flaw('cart') } }));
  for (const [summary, reply] of [
    ['The answer.', /The answer/],
    ['NO_REPLY', /nothing to report/],
  ] as const) {
    own.summary = summary;
    github.reply(github.threadsOf(pull)[0] ?? assert.fail('no thread'), 'ada', '/mindmesh explain');
    await settle(pull);
    assert.match(github.lineComments.at(-1)?.body ?? '', reply);
  }
  assert.equal(check(pull), 'failure');
});

test('commands / a general for comments replies to each, with the diff, and is no reviewer', async () => {
  const { github, say, settle, own, check, readers } = await openOffice({ talk: 'when: pr_commented' });
  const pull = await settle(github.openPull('ada', { branch: 'cart', files: { 'cart.ts': filler('cart', 2) } }));
  own.findings = [{ severity: 'critical', title: 'Loses orders', detail: 'Always.' }];
  for (const text of ['What is this?', 'And now?']) assert.match(await say(pull, text), /The answer.*Loses orders/s);
  assert.match(own.prompts[1] ?? '', /cartLine1/);
  assert.deepEqual([check(pull), readers(pull).includes('talk')], ['success', false]);
});

test('commands / two generals cannot keep starting each other (T13)', async () => {
  const { github, say, settle, own, withheld, decisions } = await openOffice({
    ping: 'when: { command: ping }',
    pong: 'when: { command: pong }',
    sort: 'when: { command: sort }\noutput: label\nlabels: [seen]',
    first: 'when: [issue_opened, issue_updated]\noutput: issue\ntrust: [member, stranger, bot]',
    second: 'when: { events: issue, labels: seen }\noutput: issue',
  });
  const marked = { ...ISSUE, body: 'Text\n\n<!-- mindmesh:hops=1 key=mm-0123456789abcdef0123 -->' };
  const proposal = await settle(github.openIssue(BOT, marked));
  own.summary = '/mindmesh pong\n\n/mindmesh ping';
  await say(proposal, '/mindmesh ping\n/mindmesh sort');
  assert.deepEqual(withheld(), ['first loop', 'second loop']);
  assert.deepEqual(
    decisions().flatMap(({ counted }) => counted?.generals ?? []),
    ['ping', 'sort'],
  );
});

test('commands / an approval starts no general that makes proposals for comments', async () => {
  const { github, say, settle, withheld } = await openOffice({ wishes: 'when: issue_commented\noutput: issue' });
  await say(await settle(github.openIssue('ada', ISSUE)), '/mindmesh ok 0123456789ab');
  assert.deepEqual(withheld(), ['wishes command']);
});

test('commands / the hourly limit has a share for members, and outlasts a restart', async () => {
  const { github, mesh, say, settle, own, withheld } = await openOffice({
    ...EXPLAIN,
    talk: 'when: pr_commented\ntrust: [member, stranger]',
  });
  const { trusted, untrusted } = MAX_STARTS_PER_HOUR;
  const pull = await settle(github.openPull('ada', { branch: 'cart', files: { 'cart.ts': filler('cart', 2) } }));
  for (let i = 0; i <= untrusted; i++) github.comment(pull, OUTSIDER, `Question ${i}`);
  for (let i = 0; i < trusted; i++) github.comment(pull, 'ada', `/mindmesh explain ${i}`);
  await mesh.rest();
  assert.deepEqual([own.prompts.length, withheld()], [untrusted + 2 * trusted, ['talk limit']]);
  mesh.killIn(0, 'desk');
  await mesh.pass(6 * SOON_MS);
  assert.match(await say(pull, '/mindmesh explain'), /^`\/mindmesh explain` was not started.* limit of 30 starts/);
  await mesh.pass(HOUR_MS);
  assert.match(await say(pull, '/mindmesh explain'), /### Explain/);
});

test('commands / a general for comments on issues has no hourly limit, as in 59284aba', async () => {
  const { github, mesh, settle, own } = await openOffice({ talk: 'when: issue_commented\ntrust: [stranger]' });
  const issue = await settle(github.openIssue('ada', ISSUE));
  const count = MAX_STARTS_PER_HOUR.untrusted + 1;
  for (let i = 0; i < count; i++) github.comment(issue, OUTSIDER, `Question ${i}`);
  await mesh.rest();
  assert.equal(own.prompts.length, count);
});
