import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import type { Release } from '../../../scripts/rigs/surface/releases.ts';
import { ScriptedModel } from '../../fakes/scripted-model.ts';
import { assertFinishes, readRecordings, resume } from './recording.ts';
import { getRecordingsFile, RECORDED_RELEASES } from './release.ts';
import { FILES, TASKS } from './tasks.ts';

for (const release of RECORDED_RELEASES) suite(`host / checkpoints of ${release}`, () => continueFrom(release));

function continueFrom(release: Release): void {
  const recordings = readRecordings(getRecordingsFile(release));

  test('the recordings stop in every step that works with a model or its tools', () => {
    const steps = Object.entries(recordings).map(([name, { checkpoints }]) => [
      name,
      checkpoints.map(({ step }) => step).join(' '),
    ]);
    assert.deepEqual(Object.fromEntries(steps), {
      review: 'act think act think publish',
      'product owner': 'analyse act analyse act analyse say',
      conversation: 'think act think act think record reply',
      developer: 'look plan write act write try write act write try publish',
    });
  });

  for (const [name, task] of Object.entries(TASKS)) {
    const recording = recordings[name] ?? assert.fail(name);
    for (const checkpoint of recording.checkpoints) {
      const { step, answered } = checkpoint;
      test(`${name} continues at ${step} after turn ${answered}`, async () => {
        // A task that restarts needs more turns than these, or loses the edits of the earlier ones.
        const remaining = task.turns.slice(answered);
        const model = new ScriptedModel(...remaining);
        await task.inWorld(model, async (world) => {
          await resume(world, recording, checkpoint);
          await assertFinishes(world, task);
        });
        assert.equal(model.requests.length, remaining.length);
        const messages = model.requests[0]?.messages ?? [];
        const results = messages.flatMap(({ role, text }) => (role === 'tool' ? [text] : []));
        // compat: 0.2.0 ends a conversation with each answer, and keeps only the calls after it.
        const hasEnded = release === '17d5b54b' || remaining.length === 0;
        const since = hasEnded ? task.turns.slice(0, answered).findLastIndex((turn) => !('text' in turn)) + 1 : 0;
        const calls = task.turns.slice(since, answered).flatMap((turn) => ('text' in turn ? (turn.calls ?? []) : []));
        assert.equal(results.length, calls.length);
        for (const [index, call] of calls.entries()) {
          const read = call.name === 'read_file' ? FILES[JSON.parse(call.arguments).path] : undefined;
          if (read !== undefined) assert.ok(results[index]?.includes(read.trim()), String(results[index]));
        }
      });
    }
  }
}
