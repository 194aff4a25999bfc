import { posix } from 'node:path';
import type { SandboxCommand, SandboxResult } from '#roles/ports/code/workspace.ts';
import { splitSafePath } from '../../../git/safe-path.ts';
import { SANDBOX_HOME } from '../../shared/bubblewrap-args.ts';
import { type PodContainer, STORE_DIR, toLossError } from '../../shared/pods.ts';
import { Tail } from '../../shared/tail.ts';
import { buildChangeScripts, readCollected } from '../changed-files.ts';
import { mergeEnvs } from '../packages/environment.ts';
import {
  ENDED_STEP,
  type InstallationPlan,
  type Installed,
  MAX_REPLY_CHARS,
  type SandboxContent,
  type SendStep,
} from '../sandbox.ts';
import { COLLECT_REPORTS, DEFAULT_OUTPUT_TAIL_BYTES, MAX_REPORT_BYTES, WORK_DIR } from '../sandbox-args.ts';
import type { Pod } from './pod.ts';
import { SHELL, toCommandLine, toStepLine } from './scripts.ts';
import { serveTunnel, TUNNEL } from './tunnel.ts';

export interface PodCommandsOptions {
  readonly timeMs: number;
  readonly env: Readonly<Record<string, string>>;
}

type End = Pick<SandboxResult, 'exitCode' | 'timedOut' | 'over'>;

/** The helper outlives the command, so the command must not reach the files of its git. */
const CHANGES = buildChangeScripts(`${STORE_DIR}/listing`);
const KILLED: End = { exitCode: null, timedOut: false };
/** Added to the image's variables. Official images point the last two to directories that are read-only here. */
const ENV = {
  HOME: SANDBOX_HOME,
  USER: 'agent',
  TMPDIR: '/tmp',
  LANG: 'C.UTF-8',
  CI: 'true',
  GOPATH: `${SANDBOX_HOME}/go`,
  MAVEN_CONFIG: '',
};

/** Runs commands and installations in one Pod. Any end but an exit closes the Pod, so that nothing of it remains. */
export class PodCommands {
  readonly #options: PodCommandsOptions;
  readonly #pod: Pod;

  constructor(options: PodCommandsOptions, pod: Pod) {
    this.#options = options;
    this.#pod = pod;
  }

  async run(
    tree: string | undefined,
    command: SandboxCommand,
    signal: AbortSignal,
    content: SandboxContent,
  ): Promise<SandboxResult> {
    const { argv, folder, returnsChanges, keepBytes = DEFAULT_OUTPUT_TAIL_BYTES } = command;
    const cwd = posix.join(WORK_DIR, ...(folder === undefined ? [] : splitSafePath(folder)));
    const [tail, collected] = [new Tail(keepBytes, command.keepStartBytes), new Tail(MAX_REPORT_BYTES)];
    const line = toCommandLine({ argv, cwd, env: mergeEnvs([ENV, this.#options.env, content.env ?? {}]) });
    const end = await this.#limit(signal, async (startClock) => {
      await this.#pod.unpack(tree, content, returnsChanges ? `${CHANGES.listBefore}; true` : undefined);
      startClock(command.timeoutMs);
      const exit = await this.#runLine('tests', line, tail);
      if (exit.exitCode === null) return exit;
      // A test may have failed because its service or its Pod was being stopped.
      const loss = exit.exitCode === 0 ? undefined : await this.#pod.findLoss();
      if (loss !== undefined) throw toLossError(loss);
      const script = `${returnsChanges ? CHANGES.collect : COLLECT_REPORTS}; true`;
      await this.#pod.runHelper(script, { onOutput: (chunk) => collected.add(chunk) });
      return exit;
    });
    const files = end.exitCode === null ? {} : readCollected(command, collected.text());
    return { ...end, output: tail.text(), ...(tail.isTruncated && { isTruncated: true }), ...files };
  }

  async install<T>(plan: InstallationPlan, work: (send: SendStep) => Promise<T>): Promise<Installed<T>> {
    const { tree, content, gate, archive, signal, onArchive } = plan;
    let outcome: Installed<T> | undefined;
    const end = await this.#limit(signal, async (startClock) => {
      await this.#pod.unpack(tree, content);
      startClock();
      const tunnel = serveTunnel(await this.#pod.start('helper', TUNNEL), gate);
      if (!(await tunnel.ready)) throw toLossError(await this.#pod.explainLoss('the proxy did not start'));
      let killed: End | undefined;
      const value = await work(async ({ argv, cwd, env, input, isFileWork }) => {
        if (killed !== undefined) return ENDED_STEP;
        const tail = new Tail(MAX_REPLY_CHARS);
        const line = toStepLine({ argv, cwd, env: mergeEnvs([ENV, this.#options.env, content.env ?? {}, env]) });
        const exit = await this.#runLine(isFileWork ? 'helper' : 'tests', `${line}${input}`, tail);
        if (exit.exitCode === null) killed = exit;
        return { ok: exit.exitCode === 0, output: tail.text() };
      });
      if (killed !== undefined) return killed;
      // Otherwise a download that failed for that reason would be stored as the repository's problem.
      if (!tunnel.isOpen()) throw toLossError(await this.#pod.explainLoss('the connection to the Pod was closed'));
      await tunnel.close();
      const cleanup = await this.#runLine('tests', toCommandLine({ argv: ['true'], cwd: '/', env: {} }), new Tail(0));
      if (cleanup.exitCode === null) return cleanup;
      await this.#pod.pack(archive, onArchive);
      outcome = { value };
      return cleanup;
    });
    return end.exitCode !== null && outcome !== undefined ? outcome : { end: { ...end, output: '' } };
  }

  /** Ends the work at the time limit or when the signal aborts. Sending the files has a time limit of its own. */
  async #limit(signal: AbortSignal, work: (startClock: (timeoutMs?: number) => void) => Promise<End>): Promise<End> {
    const { timeMs } = this.#options;
    const close = () => void this.#pod.close();
    let [timedOut, timer] = [false, undefined as NodeJS.Timeout | undefined];
    const startClock = (timeoutMs = timeMs) => {
      clearTimeout(timer);
      const expire = () => {
        timedOut = true;
        close();
      };
      timer = setTimeout(expire, Math.min(timeoutMs, timeMs));
    };
    signal.addEventListener('abort', close, { once: true });
    try {
      signal.throwIfAborted();
      startClock();
      const end = await work(startClock);
      if (end.exitCode === null) close();
      return timedOut ? { ...KILLED, timedOut } : end;
    } catch (error) {
      close();
      if (timedOut || signal.aborted) return { ...KILLED, timedOut };
      throw error;
    } finally {
      clearTimeout(timer);
      signal.removeEventListener('abort', close);
    }
  }

  async #runLine(container: PodContainer, input: string, tail: Tail): Promise<End> {
    const { exitCode, over } = await this.#pod.run(container, SHELL, { input, onOutput: (chunk) => tail.add(chunk) });
    return { exitCode, timedOut: false, ...(over && { over }) };
  }
}
