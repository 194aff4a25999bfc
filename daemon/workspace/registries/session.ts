import type { Socket } from 'node:net';
import { posix } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import * as z from 'zod';
import { parseJson } from '../../../lib/json.ts';
import { WORK_DIR } from '../sandbox-args.ts';
import { MAX_REPLY_CHARS } from './bridge.ts';
import type { RegistryGate } from './gate.ts';

export interface StepOptions {
  /** Relative to the root of the repository. */
  readonly folder?: string;
  /** A `PATH` is searched before the sandbox's. */
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
}

const ReplySchema = z.object({ ok: z.boolean(), output: z.string() });
export interface StepResult extends z.infer<typeof ReplySchema> {
  /** Whether a download failed during the command because the node could not read from a registry. */
  readonly isRegistryUnreachable?: boolean;
}

/** JSON escaping can turn one character into six. */
const MAX_LINE_CHARS = 6 * MAX_REPLY_CHARS + 100;
const ENDED: StepResult = { ok: false, output: '' };

/** Runs commands, one at a time, in a sandbox that reaches the registries. The repository's code can forge any reply. */
export class InstallSession {
  /** Shows the user what takes time, such as `fetching Node 22.1.0`. */
  readonly report: (text: string) => void;
  readonly #socket: Socket;
  readonly #gate: RegistryGate;
  readonly #variables: Record<string, string> = {};
  #onReply: (result: StepResult) => void = () => {};

  constructor(socket: Socket, gate: RegistryGate, report: (text: string) => void) {
    this.report = report;
    this.#socket = socket;
    this.#gate = gate;
    let line = '';
    socket.setEncoding('utf8').on('data', (text: string) => {
      line += text;
      if (line.length > MAX_LINE_CHARS) socket.destroy();
      if (!text.endsWith('\n')) return;
      this.#onReply(ReplySchema.safeParse(parseJson(line)).data ?? ENDED);
      line = '';
    });
    socket.on('error', () => {}).on('close', () => this.#onReply(ENDED));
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
    const { ok, output } = await this.#send(['cat', '--', path], {});
    return ok && output.length < MAX_REPLY_CHARS ? output : undefined;
  }

  async write(path: string, text: string, mode = '644'): Promise<void> {
    const script = 'mkdir -p -- "$(dirname -- "$0")" && cat > "$0" && chmod "$1" -- "$0"';
    await this.#send(['sh', '-c', script, path, mode], { input: text });
  }

  #send(argv: readonly string[], { folder = '', env = {}, input = '' }: StepOptions): Promise<StepResult> {
    if (!this.#socket.writable) return Promise.resolve(ENDED);
    return new Promise((resolve) => {
      this.#onReply = resolve;
      this.#socket.write(
        `${JSON.stringify({ argv, cwd: posix.join(WORK_DIR, folder), env: { ...this.#variables, ...env }, input })}\n`,
      );
    });
  }
}
