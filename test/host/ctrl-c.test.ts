import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, test } from 'node:test';
import { devPointerFile, readDevPointer } from '../../daemon/commands/cli/client/dev-pointer.ts';
import { needTool } from './need.ts';
import { newcomer, startTyped } from './newcomer.ts';

const ROOT = resolve(import.meta.dirname, '../..');
const READY_MS = 60_000;

/**
 * bash replaces itself with the program that it runs, so the program also receives the signal that npm forwards; dash
 * stays in between.
 */
const SHELLS = [
  { shell: 'bash', ends: [[0, null]] },
  // A shell that waits for a program ends by the signal that it received itself, and npm ends like its shell.
  {
    shell: 'dash',
    ends: [
      [0, null],
      [130, null],
      [null, 'SIGINT'],
    ],
  },
] as const;

describe('ctrl-C at npm start', () => {
  for (const { shell, ends } of SHELLS) {
    test(`host / ctrl-C / if npm uses ${shell}, the mesh drains and leaves nothing behind`, async (t) => {
      needTool(shell);
      const dir = mkdtempSync(join(tmpdir(), 'mm-ctrl-c-'));
      t.after(() => rmSync(dir, { recursive: true }));
      const somebody = newcomer(dir);
      const env = { ...somebody.env, npm_config_script_shell: shell };
      const args = ['start', '--', '--no-sample', '--ports', 'auto'];
      const mesh = startTyped('npm', args, { ...somebody, env }, ROOT);
      t.after(() => mesh.kill());
      await mesh.says(/Press Ctrl-C to stop\./, READY_MS);
      const pointer = await readDevPointer(env);
      assert.ok(pointer);
      const end = await mesh.ctrlC();
      assert.ok(
        ends.some(([code, signal]) => code === end[0] && signal === end[1]),
        `${end}`,
      );
      assert.match(mesh.stderr(), /stopping after the work in progress has finished/);
      assert.deepEqual(
        readdirSync(somebody.tmp).filter((name) => name.startsWith('mindmesh-')),
        [],
      );
      assert.ok(!existsSync(devPointerFile(env)));
    });
  }
});
