import { sumBy } from '#lib/sum.ts';
import { type Hunk, listSide, parseHunks } from '#roles/text/diff/hunks.ts';
import { classifyGenerated } from '#roles/text/diff/rank.ts';
import type { Commit } from './commit-graph.ts';
import type { Repository } from './repository.ts';
import { isSourcePath, stripFormatting } from './source-code.ts';

export interface FileChange {
  readonly path: string;
  /** Differs from `path` if the file was renamed. */
  readonly oldPath: string;
  /** Added and removed. */
  readonly lines: number;
}

export interface SourceChange extends FileChange {
  readonly hunks: readonly Hunk[];
}

interface SizeLimit {
  readonly files: number;
  readonly lines: number;
}

const NUMSTAT_ENTRY = /(\d+|-)\t(\d+|-)\t(?:\0([^\0]+)\0)?([^\0]+)\0/g;
const GENERATED_HEADER = '^(//|#|/?[*]| [*]) *(Code generated .* DO NOT EDIT|@generated)';
/** The heading of a hunk in the tests that a Rust file contains. */
const INLINE_TESTS = /^ (pub )?mod \w*tests?\b/;

export function countLines(files: readonly FileChange[]): number {
  return sumBy(files, ({ lines }) => lines);
}

export function exceeds(files: readonly FileChange[], limit: SizeLimit): boolean {
  return files.length > limit.files || countLines(files) > limit.lines;
}

/** Reads what commits changed against their first parents, each commit once. */
export class Diffs {
  readonly #repository: Repository;
  readonly #files = new Map<Commit, Promise<FileChange[]>>();
  readonly #sources = new Map<Commit, Promise<SourceChange[]>>();

  constructor(repository: Repository) {
    this.#repository = repository;
  }

  /** Returns the text files that a reviewer would read. */
  listFiles(commit: Commit): Promise<FileChange[]> {
    return this.#files.getOrInsertComputed(commit, () => this.#readFiles(commit));
  }

  /** Returns the hunks that change more than comments and formatting in source files. Check the size first. */
  listSources(commit: Commit): Promise<SourceChange[]> {
    return this.#sources.getOrInsertComputed(commit, () => this.#readSources(commit));
  }

  async #readFiles(commit: Commit): Promise<FileChange[]> {
    const { text } = await this.#diff(commit, ['-z', '--numstat']);
    return [...text.matchAll(NUMSTAT_ENTRY)]
      .map(([, added, removed, oldPath, path = '']) => ({
        path,
        oldPath: oldPath ?? path,
        lines: Number(added) + Number(removed),
      }))
      .filter(({ path, lines }) => lines > 0 && classifyGenerated(path) === undefined);
  }

  async #readSources(commit: Commit): Promise<SourceChange[]> {
    const files = (await this.listFiles(commit)).filter(({ path }) => isSourcePath(path));
    if (files.length === 0) return [];
    const paths = files.flatMap(({ path, oldPath }) => [path, oldPath]);
    const grep = ['grep', '-lzE', GENERATED_HEADER, commit.sha, '--', ...paths] as const;
    const generated = new Set((await this.#repository.query(grep))?.split('\0'));
    const patches = splitPatches((await this.#diff(commit, ['--patch', '--histogram'], paths)).text);
    return files
      .filter(({ path }) => !generated.has(`${commit.sha}:${path}`))
      .map((file) => ({ ...file, hunks: (parseHunks(patches.get(file.path) ?? '') ?? []).filter(changesBehaviour) }))
      .filter(({ hunks }) => hunks.length > 0);
  }

  #diff({ sha, parents: [base = sha] }: Commit, options: readonly string[], paths: readonly string[] = []) {
    return this.#repository.read([
      'diff-tree',
      '-r',
      '-M',
      '--ignore-submodules',
      ...options,
      base,
      sha,
      '--',
      ...paths,
    ]);
  }
}

function changesBehaviour(hunk: Hunk): boolean {
  return (
    !INLINE_TESTS.test(hunk.heading) && stripFormatting(listSide(hunk, '-')) !== stripFormatting(listSide(hunk, '+'))
  );
}

/** Returns the hunks of each file by its path. */
function splitPatches(diff: string): Map<string, string> {
  const patches = new Map<string, string>();
  for (const section of diff.split(/(?<=\n)(?=diff --git )/)) {
    const [, before = '', after = '', hunks] = /\n--- ([^\n\t]+)\t?\n\+\+\+ ([^\n\t]+)\t?\n(.*)$/s.exec(section) ?? [];
    if (hunks !== undefined) patches.set(unquotePath(after === '/dev/null' ? before : after).slice('a/'.length), hunks);
  }
  return patches;
}

const ESCAPES: Readonly<Record<string, string>> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' };

/** Git writes a path with unusual characters as a string of C, with bytes in octal. */
export function unquotePath(text: string): string {
  if (!text.startsWith('"')) return text;
  const bytes = text
    .slice(1, -1)
    .replaceAll(/\\([0-7]{3}|.)/g, (_, code: string) =>
      code.length === 3 ? String.fromCharCode(Number.parseInt(code, 8)) : (ESCAPES[code] ?? code),
    );
  return Buffer.from(bytes, 'latin1').toString();
}
