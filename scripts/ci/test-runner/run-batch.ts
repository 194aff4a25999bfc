import { randomUUID } from 'node:crypto';
import { relative } from 'node:path';
import { type EventData, run } from 'node:test';
import { inspect } from 'node:util';
import type { Batch } from './batch-tests.ts';
import { killMarked } from './leftovers.ts';
import type { Failure, Report } from './report.ts';

/** Timeout for one test or hook. A test that needs longer sets `{ timeout }`. */
const TEST_TIMEOUT_MS = Number(process.env.TEST_TIMEOUT_MS ?? 120_000);
/** If no test starts or ends for this long, something keeps the process alive: it is killed and counts as failed. */
const SILENCE_MS = Number(process.env.TEST_SILENCE_MS ?? 600_000);
/** Time to exit after the last test, if one has failed. Such a test often leaves a server or a daemon running. */
const CLEANUP_MS = TEST_TIMEOUT_MS / 12;
const MAX_OUTPUT_CHARS = 20_000;

/** Runs one process of tests, and then kills whatever it has left running. */
export async function runBatch(batch: Batch, report: Report, interrupted: AbortSignal): Promise<void> {
  const mark = `TEST_PROCESS_${randomUUID().replaceAll('-', '')}`;
  const killing = new AbortController();
  const kill = () => {
    killMarked(mark);
    killing.abort();
  };
  const results = new BatchResults(batch, report, killing.signal);
  let timer: NodeJS.Timeout | undefined;
  const watch = () => {
    clearTimeout(timer);
    const ms = results.isOverWithFailure ? CLEANUP_MS : SILENCE_MS;
    timer = setTimeout(() => {
      results.noteKill(`Killed after ${ms / 1_000} s of silence: a test hangs, or left a process or a server running.`);
      kill();
    }, ms);
  };
  const env = { ...process.env, [mark]: '1' };
  interrupted.addEventListener('abort', kill);
  try {
    watch();
    const stream = run({ files: [batch.entry], timeout: TEST_TIMEOUT_MS, signal: killing.signal, env });
    results.follow(stream);
    for await (const { type } of stream) if (type !== 'test:stdout' && type !== 'test:stderr') watch();
    if (!interrupted.aborted) results.end();
  } finally {
    clearTimeout(timer);
    interrupted.removeEventListener('abort', kill);
    killMarked(mark);
  }
}

/** Turns the events of node:test into passes and failures. Whatever did not run is a failure. */
class BatchResults {
  readonly #batch: Batch;
  readonly #report: Report;
  readonly #killed: AbortSignal;
  readonly #began = performance.now();
  readonly #withoutTests: Set<string>;
  /** Top-level tests and suites that have not ended. */
  #pending = 0;
  #hasFailed = false;
  #isSuccess = false;
  #output = '';

  constructor(batch: Batch, report: Report, killed: AbortSignal) {
    this.#batch = batch;
    this.#report = report;
    this.#killed = killed;
    this.#withoutTests = new Set(batch.files);
  }

  get isOverWithFailure(): boolean {
    return this.#hasFailed && this.#pending <= 0;
  }

  follow(stream: ReturnType<typeof run>): void {
    const count = (by: number) => (test: { readonly name: string; readonly nesting: number }) => {
      if (test.nesting === 0 && test.name !== this.#batch.entry) this.#pending += by;
    };
    const keep = (text: string) => {
      this.#output = (this.#output + text).slice(-MAX_OUTPUT_CHARS);
    };
    stream.on('test:enqueue', count(1)).on('test:complete', count(-1));
    stream.on('test:stdout', ({ message }) => keep(message)).on('test:stderr', ({ message }) => keep(message));
    stream.on('test:diagnostic', ({ message }) => /^\w+ [\d.]+$/.test(message) || keep(`${message}\n`));
    stream.on('test:pass', (test) => this.#onPass(test)).on('test:fail', (test) => this.#onFail(test));
    stream.on('test:summary', ({ file, success }) => {
      if (file === undefined) this.#isSuccess = success;
    });
  }

  noteKill(details: string): void {
    if (this.isOverWithFailure) this.#output += `${details}\n`;
    else this.#fail({ name: this.#batch.name, details });
  }

  #fail(failure: Failure): void {
    this.#hasFailed = true;
    this.#report.fail(failure);
  }

  end(): void {
    if (!this.#hasFailed && !this.#isSuccess) this.#fail({ name: this.#batch.name, details: 'The process failed.' });
    // A failure can keep the other files of its process from running.
    if (!this.#hasFailed)
      for (const file of this.#withoutTests) this.#fail({ name: `no test ran in ${relative('.', file)}` });
    this.#report.endBatch(this.#batch, performance.now() - this.#began, this.#hasFailed ? this.#output : '');
  }

  #onPass(test: EventData.TestPass): void {
    // node:test reports a file without tests as one passed test named after the file.
    if (this.#rejectSkipped(test) || test.name === this.#batch.entry || test.details.type === 'suite') return;
    // A test belongs to the file that declares it, which may be an imported suite.
    if (this.#batch.files.length === 1) this.#withoutTests.clear();
    else this.#withoutTests.delete(test.file ?? '');
    this.#report.pass();
  }

  #onFail(test: EventData.TestFail): void {
    const { name, file, line, details } = test;
    const isRepeat = this.#hasFailed && Reflect.get(details.error, 'failureType') === 'subtestsFailed';
    if (this.#killed.aborted || isRepeat || this.#rejectSkipped(test)) return;
    const { cause = details.error } = details.error;
    const text = typeof cause === 'string' ? cause : inspect(cause);
    if (name === this.#batch.entry) this.#fail({ name: this.#batch.name, details: text });
    else this.#fail({ name, where: file && `${relative('.', file)}:${line}`, details: text });
  }

  /** `skip` and `todo` are true or a reason; a computed reason may be false. */
  #rejectSkipped({ name, skip = false, todo = false }: EventData.TestPass | EventData.TestFail): boolean {
    if (skip === false && todo === false) return false;
    this.#fail({ name: `no test may be skipped or marked as todo: ${name}` });
    return true;
  }
}
