import { open } from 'node:fs/promises';

/** A shell script whose last line is `exec /some/program … "$@"`. */
export interface ExecScript {
  readonly target: string;
  /**
   * What the script does besides:
   * - nothing: it is as good as a link
   * - flags: it adds flags whose only values are paths, and has no other text, so it holds no secret
   * - more: anything else, such as variables with passwords
   */
  readonly adds: 'nothing' | 'flags' | 'more';
}

const MAX_SCRIPT_BYTES = 4_096;
const SHEBANG = /^#! ?\/(?:usr\/)?bin\/(?:env )?(?:ba|da)?sh(?: -[eu]+)?$/;
const EXEC = /^exec +(["']?)(\/[^"'$`\\]+?)\1((?: +\S+)*?) +"\$@"$/;
const FLAG = /^--?[a-z][a-z+-]*(?:=\/[\w./+-]*)?$/;

/** Returns undefined for any other file. A path that a script only mentions does not count. */
export async function readExecScript(path: string, home: string): Promise<ExecScript | undefined> {
  const text = await readStart(path, MAX_SCRIPT_BYTES);
  const [first = '', ...lines] = text.split('\n').flatMap((line) => line.trim() || []);
  if (text.length === MAX_SCRIPT_BYTES || !SHEBANG.test(first)) return undefined;
  const commands = lines.filter((line) => !/^(?:#|set -[eu]+$)/.test(line));
  const written = commands.at(-1) ?? '';
  const last = written.replace(/(?<=^exec +"?)(?:~|\$HOME|\$\{HOME\})(?=\/)/, () => home);
  const [, , target, args = ''] = EXEC.exec(last) ?? [];
  if (target === undefined) return undefined;
  if (commands.length === 1 && args === '') return { target, adds: 'nothing' };
  const hasOnlyFlags = (args.match(/\S+/g) ?? []).every((arg) => FLAG.test(arg));
  // A sandbox has another home, where the script would not find its target.
  return { target, adds: lines.length === 1 && hasOnlyFlags && last === written ? 'flags' : 'more' };
}

export async function isBinary(path: string): Promise<boolean> {
  return (await readStart(path, 4)) === '\x7fELF';
}

/** Returns one character for each byte, and none if the file cannot be read. */
async function readStart(path: string, bytes: number): Promise<string> {
  try {
    await using file = await open(path);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(bytes));
    return buffer.toString('latin1', 0, bytesRead);
  } catch {
    return '';
  }
}
