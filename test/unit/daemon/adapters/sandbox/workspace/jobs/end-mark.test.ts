import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { test } from 'node:test';
import { EndMark } from '../../../../../../../daemon/adapters/sandbox/workspace/jobs/end-mark.ts';
import { joinShellWords } from '../../../../../../../lib/shell-words.ts';

const TEXT = 'é'.repeat(200);

/** Runs a script, and passes its output in small chunks, without the last `lostBytes`. */
function run(script: string, lostBytes = 0) {
  const chunks: Buffer[] = [];
  const mark = new EndMark((chunk) => chunks.push(chunk));
  const whole = execFileSync('sh', ['-c', mark.append(script, joinShellWords([import.meta.filename]))]);
  const bytes = whole.subarray(0, whole.length - lostBytes);
  for (let at = 0; at < bytes.length; at += 7) mark.add(bytes.subarray(at, at + 7));
  return { end: mark.finish(), output: String(Buffer.concat(chunks)) };
}

test('end mark / reports the exit code and the size of the file, and is no part of the output', () => {
  const { end, output } = run(`printf ${TEXT}; (exit 3)`);
  assert.deepEqual([end?.exitCode, end?.fileBytes, output], [3, statSync(import.meta.filename).size, TEXT]);
});

test('end mark / an output that lost any part of its end has none', () => {
  for (const lostBytes of [1, 3, 20, 200]) assert.equal(run(`printf ${TEXT}`, lostBytes).end, undefined);
  assert.deepEqual(run('echo early; exit 0'), { end: undefined, output: 'early\n' });
});
