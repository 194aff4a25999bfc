import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import type { SandboxResult } from '../../roles/ports/code/workspace.ts';
import { needTool } from './need.ts';
import { withEnv } from './package-sources.ts';

export const SECRET = 'hunter2';
const never = new AbortController().signal;

/** Directories of a user, whose shell searches `~/bin` and `~/.local/bin` first. */
export class Machine {
  readonly dir = realpathSync(mkdtempSync(join(tmpdir(), 'mindmesh-shell-')));
  readonly #sandbox = new BubblewrapSandbox({ hidden: [] });

  constructor(t: TestContext) {
    needTool('bwrap');
    chmodSync(this.dir, 0o755);
    t.after(() => rmSync(this.dir, { recursive: true }));
  }

  write(path: string, text = SECRET): void {
    writeFileSync(this.#create(path), text, { mode: 0o755 });
  }

  writeScript(path: string, body: string): void {
    this.write(path, `#!/bin/sh\n${body}\n`);
  }

  link(path: string, target: string): void {
    symlinkSync(join(this.dir, target), this.#create(path));
  }

  /** Installs a `cc` that reads its name from its own libraries, and prints it with its arguments. */
  installCompiler(root: string): string {
    this.write(`${root}/lib/gcc/name`, 'own-cc');
    this.writeScript(`${root}/bin/cc`, `name=$(cat ${this.dir}/${root}/lib/gcc/name) && echo $name "$@"`);
    return `${this.dir}/${root}/bin/cc`;
  }

  async run(script: string): Promise<SandboxResult> {
    const home = join(this.dir, 'home');
    const env = { HOME: home, PATH: `${home}/bin:${home}/.local/bin:/usr/bin:/bin` };
    // A sandbox looks for the programs at its first use.
    await withEnv(env, () => this.#sandbox.check());
    return this.#sandbox.run(undefined, { argv: ['sh', '-c', script] }, never);
  }

  async assertNoSecret(): Promise<void> {
    assert.equal((await this.run(`grep -Rls ${SECRET} ${this.dir} /opt/shell /mnt`)).output, '');
  }

  #create(path: string): string {
    mkdirSync(dirname(join(this.dir, path)), { recursive: true });
    return join(this.dir, path);
  }
}
