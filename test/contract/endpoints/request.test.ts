import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { MAX_SERVICE_COMMENT_CHARS, MAX_SERVICE_COMMENTS } from '../../../agents/services/thread.ts';
import { issueEvent, meshEvent, pullRequestEvent } from '../../fakes/events.ts';
import { type ForgeContent, MemoryForge } from '../../fakes/memory-forge.ts';
import { send, startService } from './http-service.ts';
import { awaitEnd, bootWithService, offer } from './scene.ts';

test('endpoint / request / the events of one subject share a context on any node, and another subject has another', async (t) => {
  const { url, calls } = await startService(t, send({ analysis: 'Fine.' }));
  const [first, other] = [issueEvent(), issueEvent({ number: 2 }, { subject: 'acme/app#2' })];
  for (const event of [first, meshEvent({ ...first, id: `${first.id}0` }), other]) {
    const node = await bootWithService({ url });
    await offer(node, event);
    await awaitEnd(node);
  }
  const [a, b, c] = calls.map(({ body }) => body);
  assert.deepEqual([a?.key === b?.key, a?.context === b?.context, a?.context === c?.context], [false, true, false]);
});

const CHANGED = {
  path: 'a.py',
  status: 'modified',
  additions: 1,
  deletions: 0,
  patch: '@@ -0,0 +1 @@\n+x = 1',
} as const;

function commentEvent(id: number, body: string, isPullRequest = false) {
  const event = issueEvent({ isPullRequest }, { type: 'com.github.issue_comment.created', kind: 'issue_commented' });
  const comment = { id, body, author: 'octocat', url: '' };
  return { ...event, data: { ...event.data, action: 'created', comment } };
}

for (const [id, when, event] of [
  ['a new pull request', 'pull_request', pullRequestEvent()],
  ['an event of an older commit', 'pull_request', pullRequestEvent({ head: { ref: 'work', sha: 'c'.repeat(40) } })],
  ['the command to review', 'pull_request', commentEvent(1, '/mindmesh review', true)],
  ['the general’s own command', '{ command: lint }', commentEvent(1, '/mindmesh lint', true)],
] as const) {
  test(`endpoint / request / after ${id}, it has both commits and the files`, async (t) => {
    const { url, calls } = await startService(t, send({ analysis: '', findings: [] }));
    const forge = new MemoryForge({ files: { 'a.py': 'x = 1\n' }, changed: [CHANGED] });
    const node = await bootWithService({ url }, `when: ${when}`, { forge });
    await offer(node, event);
    await awaitEnd(node);
    const [{ body } = assert.fail()] = calls;
    const { base, head } = Object(body.data.pullRequest);
    assert.deepEqual(
      [base, head?.sha, body.files?.map(({ path }) => path)],
      [{ ref: 'main', sha: 'a'.repeat(40) }, 'b'.repeat(40), ['a.py']],
    );
  });
}

const TOKEN = `ghp_${'a1B2c3D4e5F6'.repeat(3)}`;
const MARKER = `\n\n<!-- mindmesh:hops=1 key=mm-${'0'.repeat(20)} -->`;

function commentOf(id: number, body: string, author = 'octocat') {
  return {
    id: `${id}`,
    author,
    association: 'NONE',
    isBot: false,
    body,
    createdAt: new Date(id * 1_000).toISOString(),
  };
}

async function readSentComments(t: TestContext, event: ReturnType<typeof issueEvent>, content: ForgeContent) {
  const { url, calls } = await startService(t, send({ analysis: '', findings: [] }));
  const options = { forge: new MemoryForge(content), approvers: { isSelf: (login: string) => login === 'mesh' } };
  const node = await bootWithService({ url }, 'when: [pull_request, issue_commented]', options);
  await offer(node, event);
  await awaitEnd(node);
  return calls[0]?.body.comments ?? assert.fail('the request has no comments');
}

test('endpoint / request / a follow-up has the earlier comments and answers, masked and without hidden text', async (t) => {
  const comments = [
    commentOf(1, `I use ${TOKEN}`),
    commentOf(2, `Which version?${MARKER}`, 'mesh'),
    commentOf(3, `A copied marker.${MARKER}`),
    commentOf(4, 'Version 2.'),
    commentOf(5, 'A later comment.'),
    commentOf(6, `A late answer.${MARKER}`, 'mesh'),
  ];
  const [first, ...others] = await readSentComments(t, commentEvent(4, 'Version 2.'), { comments });
  assert.match(first?.body ?? '', /^I use (?!ghp_)/);
  assert.deepEqual(
    others.map(({ body, by_mesh }) => [body, by_mesh]),
    [
      ['Which version?', true],
      ['A copied marker.', false],
      ['A late answer.', true],
    ],
  );
});

test('endpoint / request / a long thread loses its oldest comments, and a long comment its end', async (t) => {
  const comments = Array.from({ length: MAX_SERVICE_COMMENTS + 1 }, (_, id) => commentOf(id, `Comment ${id}.`));
  comments.push(commentOf(900, 'word '.repeat(MAX_SERVICE_COMMENT_CHARS)));
  const sent = await readSentComments(t, commentEvent(901, 'And now?'), { comments });
  assert.deepEqual([sent.length, sent[0]?.body], [MAX_SERVICE_COMMENTS, 'Comment 2.']);
  assert.match(sent.at(-1)?.body ?? '', new RegExp(`^word .{1,${MAX_SERVICE_COMMENT_CHARS - 'word '.length}}$`));
});

test('endpoint / request / a review has the comments on lines, except those on excluded files', async (t) => {
  const sent = await readSentComments(t, pullRequestEvent(), {
    files: { 'a.py': 'x = 1\n', '.mindmesh.yaml': 'reviews:\n  paths: ["!private/"]\n' },
    changed: [CHANGED],
    comments: [commentOf(2, 'Ready.')],
    reviewComments: ['a.py', 'private/keys.py'].map((path) => ({ ...commentOf(1, 'Why?'), path, line: 1 })),
  });
  assert.deepEqual(
    sent.map(({ body, path, line }) => [body, path, line]),
    [
      ['Why?', 'a.py', 1],
      ['Ready.', undefined, undefined],
    ],
  );
});

test('endpoint / request / a file names its added and replaced lines, and none that only surrounds them', async (t) => {
  const { url, calls } = await startService(t, send({ analysis: '', findings: [] }));
  const patch = '@@ -1,3 +1,4 @@\n a\n-b\n+B\n+++B\n c\n@@ -8,3 +9,2 @@\n h\n-i\n-j\n+J\n\\ No newline at end of file';
  const removed = { ...CHANGED, path: 'old.py', status: 'removed', patch: '@@ -1 +0,0 @@\n-x = 1' } as const;
  const forge = new MemoryForge({
    files: { 'a.py': 'a\nB\n++B\nc\nd\ne\nf\ng\nh\nJ' },
    changed: [{ ...CHANGED, patch }, removed],
  });
  const node = await bootWithService({ url }, 'when: pull_request', { forge });
  await offer(node, pullRequestEvent());
  await awaitEnd(node);
  assert.deepEqual(
    calls[0]?.body.files?.map(({ changed_lines }) => changed_lines),
    [[2, 3, 10], []],
  );
});
