import { setTimeout as delay } from 'node:timers/promises';
import stringWidth from 'string-width';
import { sumBy } from '#lib/sum.ts';
import { MeshError } from '#protocols/errors.ts';
import { type Paint, selectPaint } from '../../output/paint.ts';
import { sanitize } from '../../output/sanitize.ts';
import type { Terminal } from '../../terminal.ts';

/** A step is either done, or blocked for the listed reasons. */
export type StepState = { readonly done: string } | { readonly blockers: readonly string[] };

const POLL_MS = 1_000;

/** Prints the steps of a setup. Their texts may be untrusted. */
export class Checklist {
  readonly #stdout: Terminal['stdout'];
  readonly #paint: Paint;
  readonly #canErase: boolean;
  readonly #timeoutMs: number;
  readonly #signal: AbortSignal;
  #isComplete = true;
  #hasChanges = false;

  constructor({ stdout, env }: Terminal, timeoutMs: number, signal: AbortSignal) {
    this.#stdout = stdout;
    this.#paint = selectPaint(stdout, env);
    this.#canErase = stdout.isTTY && env.TERM !== 'dumb';
    this.#timeoutMs = timeoutMs;
    this.#signal = signal;
  }

  get isComplete(): boolean {
    return this.#isComplete;
  }

  get hasChanges(): boolean {
    return this.#hasChanges;
  }

  get canWait(): boolean {
    return this.#timeoutMs > 0;
  }

  tick(text: string, ...details: string[]): void {
    this.#stdout.write(format(this.#paint.green('✓'), text, details));
  }

  /** Marks a setup step as done that changed something besides the configuration. */
  tickChange(text: string, ...details: string[]): void {
    this.#hasChanges = true;
    this.tick(text, ...details);
  }

  /** Prints a step that the command does not wait for. */
  show(state: StepState): void {
    if ('done' in state) this.tick(state.done);
    else this.#stdout.write(format('○', state.blockers.join(' ')));
  }

  /** Prints a note that is not a step. */
  note(title: string, ...lines: string[]): void {
    this.#stdout.write(`\n${[title, ...lines].map((line) => sanitize(line)).join('\n    ')}\n`);
  }

  warn(text: string, ...details: string[]): void {
    this.#stdout.write(format(this.#paint.yellow('!'), text, details));
  }

  /** Prints a failed step. The remaining steps still run. */
  fail(problem: string, ...fixes: string[]): void {
    this.#isComplete = false;
    this.#stdout.write(format(this.#paint.red('✗'), problem, fixes));
  }

  /**
   * Shows a pending step and its blockers until it is done.
   * @param what completes the phrase "Waiting for"
   * @throws MeshError `setup-failed` at the timeout
   */
  async waitFor(what: string, probe: () => Promise<StepState>): Promise<void> {
    const deadline = performance.now() + this.#timeoutMs;
    for (let shown = ''; ; await delay(POLL_MS, undefined, { signal: this.#signal })) {
      const state = await probe().catch(toBlocked);
      if ('done' in state) {
        this.#erase(shown);
        return this.tick(state.done);
      }
      this.#signal.throwIfAborted();
      const text = format('○', `Waiting for ${what}`, state.blockers);
      if (text !== shown) {
        this.#erase(shown);
        this.#stdout.write(text);
        shown = text;
      }
      if (performance.now() < deadline) continue;
      const fix = 'Run the command again; completed steps are skipped. Use --timeout to wait longer.';
      throw new MeshError('setup-failed', { problem: `timed out waiting for ${what}`, fix });
    }
  }

  #erase(text: string): void {
    const { columns } = this.#stdout;
    if (!this.#canErase || !columns || text === '') return;
    const rows = sumBy(text.split('\n'), (line) => Math.ceil(stringWidth(line) / columns));
    this.#stdout.write(`\r\u001b[${rows}A\u001b[J`);
  }
}

function format(mark: string, text: string, details: readonly string[] = []): string {
  return `${mark} ${[text, ...details].map((line) => sanitize(line)).join('\n    ')}\n`;
}

function toBlocked(error: unknown): StepState {
  if (error instanceof MeshError && error.retryable) return { blockers: [error.message, error.fix] };
  throw error;
}
