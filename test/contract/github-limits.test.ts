import assert from 'node:assert/strict';
import { after, afterEach, before, describe, test } from 'node:test';
import { ReviewEffect } from '../../daemon/adapters/forges/github/effects/review.ts';
import { GitHubForge } from '../../daemon/adapters/forges/github/forge.ts';
import { createOwnLogin } from '../../daemon/adapters/forges/github/own-login.ts';
import { GitHubReviewThreads } from '../../daemon/adapters/forges/github/review-threads.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { keyNumber } from './converging.suite.ts';

const SIGNAL = new AbortController().signal;
const repository = 'acme/app';
const MARKER = { hops: 1, key: keyNumber(1) };

describe('github / limits', () => {
  let lab: GitHubLab;
  let count = 0;
  before(async () => {
    lab = await startGitHubLab({ repositories: [{ name: repository, files: { 'a.txt': 'a\n' } }] });
  });
  afterEach(() => {
    lab.quota.isTooQuick = false;
    delete lab.quota.limits.graphql;
  });
  after(() => lab.stop());

  const opened = async (files: Record<string, string> = { 'a.txt': 'b\n' }) => {
    const branch = `topic-${++count}`;
    const sha = await lab.as('alice').push({ branch, files });
    return { branch, sha, at: { repository, number: await lab.as('alice').openPull({ head: branch }) } };
  };
  const partsOf = (github = lab.client('mesh-bot')) => ({ github, self: createOwnLogin({ as: 'token' }, { github }) });

  test('github / limits / reading the same pages again costs no rate limit, and a change is seen at once', async () => {
    const { at, branch } = await opened(
      Object.fromEntries(Array.from({ length: 200 }, (_, i) => [`f/${i}`, `${i}\n`])),
    );
    const forge = new GitHubForge({ github: lab.client('mesh-bot') });
    const first = await forge.changedFiles(at, SIGNAL);
    const used = lab.quota.used('mesh-bot');
    assert.deepEqual(await forge.changedFiles(at, SIGNAL), first);
    assert.equal(lab.quota.used('mesh-bot'), used);
    await lab.as('alice').push({ branch, files: { z: 'z\n' } });
    assert.equal((await forge.changedFiles(at, SIGNAL)).items.length, 201);
  });

  test('github / limits / the end of GraphQL’s limit leaves REST open', async () => {
    const { at } = await opened();
    const parts = partsOf();
    lab.quota.limits.graphql = lab.quota.used('mesh-bot', 'graphql');
    await assert.rejects(new GitHubReviewThreads(parts).ours(at, SIGNAL), { code: 'github-rate-limited' });
    assert.equal((await new GitHubForge(parts).pullRequest(at, SIGNAL)).number, at.number);
  });

  test('github / limits / a review that “was submitted too quickly” waits, and keeps its comments on lines', async () => {
    const { at, sha } = await opened();
    const body = { sha, text: 'One remark.', comments: [{ path: 'a.txt', line: 1, text: 'Why?' }] };
    const parts = partsOf();
    const write = (own = parts) => new ReviewEffect({ verdicts: false }, own).write(at, MARKER, body, SIGNAL);
    lab.quota.isTooQuick = true;
    await assert.rejects(write(), { code: 'github-rate-limited', message: /60 s/ });
    lab.quota.isTooQuick = false;
    await assert.rejects(write(), { code: 'github-rate-limited' });
    assert.deepEqual((await new GitHubForge(parts).reviews(at, SIGNAL)).items, [], 'reads go on');
    await write(partsOf());
    assert.equal(lab.reviews.comments.filter(({ number }) => number === at.number).length, 1);
  });

  test('github / limits / a comment that is too long is cut, and stays on its line', async () => {
    const { at, sha } = await opened();
    const body = { sha, text: 'One remark.', comments: [{ path: 'a.txt', line: 1, text: 'Why? '.repeat(14_000) }] };
    await new ReviewEffect({ verdicts: false }, partsOf()).write(at, MARKER, body, SIGNAL);
    assert.match(lab.reviews.comments.find(({ number }) => number === at.number)?.body ?? '', /… \(truncated\)$/);
  });
});
