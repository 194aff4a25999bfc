import type { Batch } from './batch-tests.ts';

export interface Failure {
  readonly name: string;
  /** File and line. */
  readonly where?: string;
  readonly details?: string;
}

const { stdout } = process;
/** A terminal shows one line that changes, and a log gets a new one each time. */
const PROGRESS_MS = stdout.isTTY ? 250 : 20_000;
const CLEAR_LINE = stdout.isTTY ? '\r\x1b[K' : '';
const SLOW_MS = 60_000;

/** Prints progress, each failure when it happens, and the totals. */
export class Report {
  readonly #files: number;
  readonly #began = performance.now();
  readonly #failures: Failure[] = [];
  readonly #timer = setInterval(() => this.#printProgress(), PROGRESS_MS).unref();
  #endedFiles = 0;
  #passed = 0;

  constructor(files: number) {
    this.#files = files;
    this.#printProgress();
  }

  pass(): void {
    this.#passed += 1;
  }

  fail(failure: Failure): void {
    this.#failures.push(failure);
    print(`\n${formatTitle(failure)}\n${indent(failure.details ?? '')}`);
  }

  /** @param output of a process that failed */
  endBatch({ name, files }: Batch, ms: number, output: string): void {
    this.#endedFiles += files.length;
    if (output.trim() !== '') print(`\nOutput of ${name}:\n${indent(output)}`);
    if (ms >= SLOW_MS) print(`${name} took ${Math.round(ms / 1_000)} s`);
  }

  /** Returns whether every file ran and passed. */
  end(): boolean {
    clearInterval(this.#timer);
    if (this.#failures.length > 0) print(`\nFailed:\n${this.#failures.map(formatTitle).join('\n')}`);
    print(`\n${this.#formatFiles()}\n${this.#formatTotals()}`);
    return this.#failures.length === 0 && this.#endedFiles === this.#files;
  }

  #printProgress(): void {
    stdout.write(`${CLEAR_LINE}${this.#formatFiles()} (${this.#formatTotals()})${stdout.isTTY ? '' : '\n'}`);
  }

  #formatFiles(): string {
    return `${this.#endedFiles} of ${this.#files} files in ${Math.round((performance.now() - this.#began) / 1_000)} s`;
  }

  #formatTotals(): string {
    return `${this.#passed} passed, ${this.#failures.length} failed`;
  }
}

function formatTitle({ name, where }: Failure): string {
  return where === undefined ? `✖ ${name}` : `✖ ${name} (${where})`;
}

function indent(text: string): string {
  return text.trimEnd().replaceAll(/^(?=.)/gm, '  ');
}

function print(text: string): void {
  stdout.write(`${CLEAR_LINE}${text}\n`);
}
