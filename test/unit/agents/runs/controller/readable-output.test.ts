import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { formatAgentOutput } from '../../../../../agents/runs/controller/readable-output.ts';

// test/host/run-image.test.ts reads the output of every real agent.

const SECRET = 'se"same\nopen';

async function logOf(...calls: readonly { command: string; output: string; fails: boolean }[]): Promise<string[]> {
  const uses = calls.map(({ command }, id) => ({ type: 'tool_use', id: `${id}`, name: 'Bash', input: { command } }));
  const results = calls.map(({ output, fails }, id) => ({ tool_use_id: `${id}`, content: output, is_error: fails }));
  const events = [
    { type: 'system', subtype: 'init', session_id: 's', model: 'opus' },
    { type: 'assistant', message: { content: uses } },
    { type: 'user', message: { content: results } },
  ];
  const lines = Readable.from(events.map((event) => JSON.stringify(event)));
  return Array.fromAsync(formatAgentOutput(lines, (text) => text.replaceAll(SECRET, '[hidden]')));
}

test('runs / readable output / shows every command, and the output of those that failed', async () => {
  const log = await logOf(
    { command: 'go test ./...', output: 'Exit code 127\ngo: command not found', fails: true },
    { command: 'cd src\nls', output: 'main.go', fails: false },
  );
  assert.deepEqual(log, [
    '-> Bash: go test ./...',
    '-> Bash: cd src\\nls',
    '<- failed: Bash: go test ./...',
    '   Exit code 127',
    '   go: command not found',
  ]);
});

test('runs / readable output / keeps the last lines of a long output', async () => {
  const output = Array.from({ length: 1_000 }, (_, index) => `line ${index}`).join('\n');
  const [, , ...end] = await logOf({ command: 'make', output, fails: true });
  assert.deepEqual([end.length, end[0], end.at(-1)], [21, '   …', '   line 999']);
});

test('runs / readable output / masks a secret that JSON has escaped, also where a text is truncated', async () => {
  const command = `${'x'.repeat(494)}${SECRET}${'x'.repeat(5_000)}`;
  const log = (await logOf({ command, output: `${SECRET}${'x'.repeat(1_994)}`, fails: true })).join('\n');
  assert.doesNotMatch(log, /se"|open/);
  assert.ok(log.length < 3_100);
});
