import assert from 'node:assert/strict';
import type { Running, Terminal } from './terminal.ts';

/** One bash process in a terminal. Its functions, variables and background jobs last from one block to the next. */
export class Shell {
  readonly terminal: Terminal;
  readonly #bash: Running;

  /** @param wrapper a command that runs bash, such as `nsenter --net=FILE` */
  constructor(terminal: Terminal, wrapper = '') {
    this.terminal = terminal;
    this.#bash = terminal.start(`exec ${wrapper} bash`, 'pipe');
    // With `set -e`, a failure would end the shell and orphan its jobs.
    this.#bash.write(`set -E -o pipefail; code=0; trap 'code=$?' ERR\n`);
  }

  /** Runs a block of commands, checks that each succeeds, and returns all that they print. */
  async type(block: string): Promise<string> {
    const start = this.#bash.stdout().length;
    this.#bash.write(`{\n${block}\n} < /dev/null 2>&1\necho "end of block: $code"\n`);
    const [, printed = '', code] = await this.terminal.until(block, () =>
      /^(.*)end of block: (\d+)\n/s.exec(this.#bash.stdout().slice(start)),
    );
    assert.equal(code, '0', `${block} ended with ${code}:\n${printed}`);
    return printed;
  }
}
