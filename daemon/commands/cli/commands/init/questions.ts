import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { joinShellWords } from '#lib/shell-words.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { decodeText } from '#protocols/settings/text.ts';
import { resolveArgPath } from '../../../../node/config/paths.ts';
import { Secret } from '../../../../node/config/secret.ts';
import { readSecretText } from '../../../../node/config/secret-text.ts';
import { type Args, getList, getString, usageError } from '../../args.ts';
import { sanitize } from '../../output/sanitize.ts';
import type { Terminal } from '../../terminal.ts';

interface Question<T> {
  /** The option that answers it. */
  readonly option: string;
  readonly text: string;
  /** Used for an empty answer, and when there is no terminal. */
  readonly fallback?: string;
  /** @throws MeshError `usage` */
  readonly parse: (answer: string) => T;
}

const MAX_SECRET_BYTES = 16_384;

/** Takes each answer from its option, or else from the person at the terminal. */
export class Questions {
  readonly #args: Args;
  readonly #terminal: Terminal;
  readonly #interruption: AbortController;
  readonly #typed: string[] = [];

  constructor(args: Args, terminal: Terminal, interruption: AbortController) {
    this.#args = args;
    this.#terminal = terminal;
    this.#interruption = interruption;
  }

  get isInteractive(): boolean {
    return this.#terminal.stdin.isTTY && this.#terminal.stderr.isTTY;
  }

  /** The answers that were typed so far, as arguments for a shell. Never a secret. */
  get typedArguments(): string {
    return joinShellWords(this.#typed);
  }

  /** @throws MeshError `usage` if an answer is needed and nobody can be asked */
  async ask<T>({ option, text, fallback, parse }: Question<T>): Promise<T> {
    const given = getList(this.#args, option).join(',');
    if (given !== '') return parse(given);
    if (this.isInteractive)
      return this.#prompt(fallback ? `${text} [${fallback}]` : text, false, (line) => {
        const answer = line || (fallback ?? '');
        const value = parse(answer);
        this.#typed.push(...toArguments(option, answer));
        return value;
      });
    if (fallback !== undefined) return parse(fallback);
    throw noTerminalError(option, text);
  }

  choose<const T extends string>(question: Omit<Question<T>, 'parse'>, choices: readonly T[]): Promise<T> {
    const parse = (answer: string) => {
      const choice = choices.find((each) => each === answer.toLowerCase());
      if (choice === undefined) throw usageError(`expected one of: ${choices.join(', ')}`);
      return choice;
    };
    return this.ask({ ...question, text: `${question.text} (${choices.join(', ')})`, parse });
  }

  /** Asks the person at the terminal to replace an answer that did not work. */
  askAgain<T>(text: string, parse: (answer: string) => T): Promise<T> {
    return this.#prompt(text, false, parse);
  }

  /** Asks a question that has no option. Undefined without a terminal. */
  async confirm(text: string, fallback: 'yes' | 'no'): Promise<boolean | undefined> {
    if (!this.isInteractive) return undefined;
    return this.#prompt(`${text} (yes, no) [${fallback}]`, false, (line) => {
      if (!/^(y|yes|n|no|)$/i.test(line)) throw usageError('expected yes or no');
      return /^y/i.test(line || fallback);
    });
  }

  /** Reads a secret from the file that an option names, or without echo. Undefined if none is given. */
  async askSecret(option: string, text: string): Promise<Secret | undefined> {
    const file = getString(this.#args, option);
    // Standard input of a terminal would echo it.
    if (file !== undefined && !(file === '-' && this.#terminal.stdin.isTTY))
      return parseSecret(await this.#readFile(option, file), `--${option}`);
    if (!this.isInteractive) return undefined;
    return this.#prompt(text, true, (line) => (line === '' ? undefined : parseSecret(line, 'the answer')));
  }

  /** Whether `askSecret` may get another answer the next time. */
  canRepeat(option: string): boolean {
    return this.isInteractive && (getString(this.#args, option) ?? '-') === '-';
  }

  async #readFile(option: string, file: string): Promise<string> {
    try {
      if (file === '-') return decodeText(await this.#terminal.stdin.read());
      return decodeText(
        await buffer(createReadStream(resolveArgPath(file, this.#terminal), { end: MAX_SECRET_BYTES })),
      );
    } catch {
      // The name is omitted, because it may be the secret.
      throw usageError(`--${option} takes a readable file or -, never the secret itself`);
    }
  }

  async #prompt<T>(text: string, isSecret: boolean, parse: (line: string) => T): Promise<T> {
    const { signal } = this.#interruption;
    for (;;) {
      signal.throwIfAborted();
      const line = await this.#terminal.stdin.prompt(`? ${text}: `, { isSecret, signal });
      try {
        if (line !== undefined) return parse(line.trim());
        this.#interruption.abort();
      } catch (error) {
        if (!hasCode(error, 'usage')) throw error;
        this.#terminal.stderr.write(`    ${sanitize(error.message)}\n`);
      }
    }
  }
}

function toArguments(option: string, answer: string): string[] {
  if (answer === '') return [];
  if (option === 'repository') return answer === 'none' ? ['--alerts'] : answer.split(/[\s,]+/);
  if (option === 'provider' && answer.includes('://')) return ['--model-url', answer];
  return [`--${option}`, ['forge', 'owner-type'].includes(option) ? answer.toLowerCase() : answer];
}

function noTerminalError(option: string, text: string): MeshError {
  const fix =
    option === 'repository'
      ? 'Run `mindmesh init OWNER/NAME`, or pass --alerts to set up only alerts, or --lend to work only for partners.'
      : `Pass --${option}.`;
  return new MeshError('usage', { problem: `cannot prompt without a terminal: ${text}` }, { fix });
}

function parseSecret(text: string, origin: string): Secret {
  const isLong = Buffer.byteLength(text) > MAX_SECRET_BYTES;
  const read = isLong ? { problem: `it has more than ${MAX_SECRET_BYTES} bytes` } : readSecretText(text, 'token');
  if ('problem' in read) throw usageError(`${origin} is not a valid secret: ${read.problem}`);
  return new Secret(read.value, origin);
}
