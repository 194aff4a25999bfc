import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { hasTool, TOOLS, type Tool } from '../../scripts/ci/tools.ts';

/** Fails instead of skipping: a test that did not run must not look as if it had passed. */
export function needTool(name: Tool): void {
  assert.ok(hasTool(name), `this test needs ${name}, which is not in PATH: apt-get install ${TOOLS[name]}`);
}

/** @param what what the test needs root for */
export function needRoot(what: string): void {
  assert.equal(process.getuid?.(), 0, `${what} needs root: run npm run test:host as root, or with sudo`);
}

/** Runs a tool, and fails with its output if it does not succeed. */
export function runTool(
  name: Tool,
  args: readonly string[],
  { advice = '', env = {} }: { readonly advice?: string; readonly env?: Readonly<Record<string, string>> } = {},
): void {
  needTool(name);
  const { status, stderr, error } = spawnSync(name, args, { encoding: 'utf8', env: { ...process.env, ...env } });
  assert.equal(status, 0, `${name} ${args.join(' ')}: ${error?.message ?? stderr.trim()}. ${advice}`.trim());
}
