import assert from 'node:assert/strict';
import { test } from 'node:test';
import { explainExhaustedLimits } from '../../../../../../daemon/adapters/sandbox/workspace/exhausted-limits.ts';

test('workspace / the output of a program that hit a limit of the sandbox leads to its key', () => {
  const keys = {
    'compile: writing output: write $WORK/b001/_pkg_.a: no space left on device': ['disk'],
    'npm error code ENOSPC': ['disk'],
    'memory allocation of 2097152 bytes failed': ['memory'],
    'fatal error: runtime: out of memory': ['memory'],
    'runtime: failed to create new OS thread (have 5 already; errno=11)': ['processes'],
    'fork/exec /usr/local/go/pkg/tool/compile: resource temporarily unavailable': ['processes'],
    'bun test v1.3.3 (274e01c7)\nAborted\n': ['memory'],
    'assertion failed: n > 0\nAborted\n': [],
    'read: Resource temporarily unavailable': [],
    'AssertionError: 2 !== 3': [],
  };
  for (const [output, expected] of Object.entries(keys)) {
    const named = explainExhaustedLimits(output).map((note) => /`sandbox\.(\w+)`/.exec(note)?.[1]);
    assert.deepEqual(named, expected, output);
  }
});
