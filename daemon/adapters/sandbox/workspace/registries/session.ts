import { posix } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { MAX_REPLY_CHARS, type SendStep, type Step, type StepReply } from '../sandbox.ts';
import { WORK_DIR } from '../sandbox-args.ts';
import type { RegistryGate } from './gate.ts';

export interface StepOptions extends Pick<Step, 'isFileWork'> {
  /** Relative to the root of the repository. */
  readonly folder?: string;
  /** A `PATH` is searched before the sandbox's. */
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
}

export interface StepResult extends StepReply {
  /** Whether a download failed during the command because the node could not read from a registry. */
  readonly isRegistryUnreachable?: boolean;
}

/** Runs commands, one at a time, in a sandbox that reaches the registries. The repository's code can forge any reply. */
export class InstallSession {
  /** Shows the user what takes time, such as `fetching Node 22.1.0`. */
  readonly report: (text: string) => void;
  readonly #sendStep: SendStep;
  readonly #gate: RegistryGate;
  readonly #variables: Record<string, string> = {};

  constructor(send: SendStep, gate: RegistryGate, report: (text: string) => void) {
    this.report = report;
    this.#sendStep = send;
    this.#gate = gate;
  }

  /** Sets variables for all later commands. */
  setVariables(variables: Readonly<Record<string, string>>): void {
    Object.assign(this.#variables, variables);
  }

  /** Returns the output without colours, followed by the requests that the gate denied. */
  async run(argv: readonly string[], options: StepOptions = {}): Promise<StepResult> {
    const failedBefore = this.#gate.failedDownloads;
    const { ok, output } = await this.#send(argv, options);
    const notes = this.#gate.takeNotes().map((note) => `mindmesh: ${note}`);
    const isRegistryUnreachable = this.#gate.failedDownloads > failedBefore;
    return { ok, output: [stripVTControlCharacters(output).trim(), ...notes].join('\n'), isRegistryUnreachable };
  }

  /** Returns undefined if the file is missing or too long. */
  async read(path: string): Promise<string | undefined> {
    const { ok, output } = await this.#send(['cat', '--', path], { isFileWork: true });
    return ok && output.length < MAX_REPLY_CHARS ? output : undefined;
  }

  async write(path: string, text: string, mode = '644'): Promise<void> {
    const script = 'mkdir -p -- "$(dirname -- "$0")" && cat > "$0" && chmod "$1" -- "$0"';
    await this.#send(['sh', '-c', script, path, mode], { input: text, isFileWork: true });
  }

  #send(argv: readonly string[], { folder = '', env, input = '', isFileWork }: StepOptions): Promise<StepReply> {
    const cwd = posix.join(WORK_DIR, folder);
    return this.#sendStep({ argv, cwd, env: { ...this.#variables, ...env }, input, isFileWork });
  }
}
