import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AgentParts } from '../../../../../agents/context/task/agent-parts.ts';
import { createStepContext } from '../../../../../agents/context/task/step-context.ts';
import { analyse } from '../../../../../agents/review/default-workflow/analyse.ts';
import { EMPTY_TRANSCRIPT } from '../../../../../agents/runtime/loop/transcript.ts';
import { joinMessages, parseModelRequest } from '../../../../../bench/reviews/model-request.ts';
import { BYTES_PER_TOKEN, PromptCache } from '../../../../../bench/reviews/prompt-cache.ts';
import { RESPONSES } from '../../../../../daemon/adapters/model/responses.ts';
import { loadGenerals } from '../../../../../daemon/adapters/templates/generals.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { formReviewTeam, type ReviewerMode } from '../../../../../protocols/work/review-team.ts';
import { defaultParts } from '../../../../fakes/agent-parts.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { MemoryDisk } from '../../../../fakes/memory-disk.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { ANSWER, ScriptedModel } from '../../../../fakes/scripted-model.ts';

const { manifests, templates } = await loadGenerals({});
const TEAM = ['code-review', 'security', 'architecture', 'quality-assurance', 'deployment'].map(
  (name) => `${name}-general`,
);
const PARTS = {
  instructions: 'How you work',
  guidelines: 'Amounts are whole',
  role: 'What you look at',
  diff: '<<<DIFF',
  task: 'Your task\n',
};

interface Review {
  readonly general?: string;
  readonly path?: string;
  readonly line?: string;
  readonly unit?: string;
  readonly mode?: ReviewerMode;
}

/** Sends the first prompt of a review to OpenAI's cache, and returns the parts that were not read from it, in order. */
async function listPaidParts(cache: PromptCache, review: Review): Promise<string[]> {
  const { general: name = 'code-review-general', path = 'src/total.ts', line = 'a', unit = 'cents' } = review;
  const event = pullRequestEvent({ title: `Change ${path}` });
  const general = { name, specialisations: [], concurrency: 1, capacity: 1 };
  const assignment = { eventId: event.id, slot: buildSlotId(name), attempt: 1, isRepeat: false };
  const team = formReviewTeam(review.mode ?? 'one', TEAM);
  const forge = new MemoryForge({
    repository: event.repository,
    files: { 'AGENTS.md': `Amounts are whole ${unit}.`, [path]: line },
    changed: [{ path, status: 'added', additions: 1, deletions: 0, patch: `@@ -0,0 +1 @@\n+${line}` }],
  });
  const runtime = manualRuntime();
  const own: Partial<AgentParts> = { manifests, templates, forge, runtime, tables: new MemoryDisk() };
  const parts = { ...defaultParts(), ...own } as AgentParts;
  const step = createStepContext({ general, event, assignment, team, signal: new AbortController().signal }, parts);
  const model = new ScriptedModel({ value: { ...ANSWER, settled: [] } });
  const reviewing = { head: 'b'.repeat(40), earlier: [], news: '' };
  await analyse({ ...EMPTY_TRANSCRIPT, began: runtime.wall(), reviewing }, step, model);
  const call = { ...(model.requests[0] ?? assert.fail('no request')), model: 'gpt-6.2-sol', maxTokens: 1_000 };
  const body = RESPONSES.body(call, { without: new Set(), isOwnServer: true });
  const request = parseModelRequest(RESPONSES.path, JSON.stringify(body)) ?? assert.fail();
  const { promptTokens, cachedTokens, commit } = cache.lookUp(request);
  commit();
  const text = joinMessages(request.messages);
  const paid = text.slice(-Math.ceil((promptTokens - cachedTokens) * BYTES_PER_TOKEN) - 10);
  return Object.entries(PARTS)
    .filter(([, each]) => paid.includes(each))
    .sort(([, a], [, b]) => paid.indexOf(a) - paid.indexOf(b))
    .map(([part]) => part);
}

test('prompt prefixes / a later review by the code reviewer alone pays only for its diff and its task', async () => {
  const cache = new PromptCache();
  assert.deepEqual(await listPaidParts(cache, {}), ['instructions', 'guidelines', 'role', 'diff', 'task']);
  assert.deepEqual(await listPaidParts(cache, { path: 'api/tax.py' }), ['diff', 'task']);
  assert.deepEqual(await listPaidParts(cache, { unit: 'pence' }), ['guidelines', 'role', 'diff', 'task']);
});

for (const [id, review] of [
  ['a specialist that joins on a signal', { line: 'connect({ rejectUnauthorized: false });' }],
  ['one of all reviewers', { mode: 'all' }],
] as const) {
  test(`prompt prefixes / ${id} reads the diff from the cache`, async () => {
    const cache = new PromptCache();
    await listPaidParts(cache, {});
    await listPaidParts(cache, review);
    assert.deepEqual(await listPaidParts(cache, { ...review, general: 'security-general' }), ['role', 'task']);
  });
}
