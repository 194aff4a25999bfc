import assert from 'node:assert/strict';
import { test } from 'node:test';
import { issueEvent, pullRequestEvent } from '../../fakes/events.ts';
import { MemoryForge } from '../../fakes/memory-forge.ts';
import { send, startService } from './http-service.ts';
import { awaitEnd, bootWithService, offer } from './scene.ts';

test('endpoint / request / the events of one subject share a context on any node, and another subject has another', async (t) => {
  const { url, calls } = await startService(t, send({ analysis: 'Fine.' }));
  const [first, other] = [issueEvent(), issueEvent({ number: 2 }, { subject: 'acme/app#2' })];
  for (const event of [first, { ...first, id: `${first.id}0` }, other]) {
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
