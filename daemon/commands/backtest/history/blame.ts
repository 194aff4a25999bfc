import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { CommitGraph } from './commit-graph.ts';
import { type Diffs, exceeds, unquotePath } from './diffs.ts';
import { MAX_CHANGE } from './limits.ts';
import { isMechanical } from './messages.ts';
import type { Repository } from './repository.ts';
import { isSourcePath } from './source-code.ts';
import type { SuspectLine } from './suspect-lines.ts';

export interface BlamedLine extends Omit<SuspectLine, 'text'> {
  /** The commit that wrote the line. */
  readonly sha: string;
  /** The file that it wrote the line in. */
  readonly origin: string;
}

/** A line as `git blame` reports it. */
interface Origin {
  readonly sha: string;
  /** In the blamed revision. */
  readonly number: number;
  /** In the commit `sha`. */
  readonly path: string;
  readonly text: string;
}

export interface BlameParts {
  readonly repository: Repository;
  readonly graph: CommitGraph;
  readonly diffs: Diffs;
}

const PORCELAIN_ENTRY =
  /(?<sha>[0-9a-f]{40,64}) \d+ (?<number>\d+)[^\n]*\n(?:[^\t\n][^\n]*\n)*?filename (?<path>[^\n]+)\n\t(?<text>[^\n]*)\n/gy;
/** How many reverts, and how many unannounced formatting commits, a line is followed through. */
const MAX_HOPS = 3;
/** `git blame -C` recognises a move only in this many letters and digits. */
const MIN_MOVE_CHARS = 40;
const CONTEXT_LINES = 3;

/** Finds the commits that wrote lines, looking through moves, copies, formatting and reverts. */
export class Blame {
  readonly #parts: BlameParts;
  readonly #ignored: ReadonlySet<string>;
  readonly #ignoreFile: string;

  static async open(parts: BlameParts, tip: string): Promise<Blame> {
    const { repository, graph } = parts;
    const listed = await repository.query(['cat-file', 'blob', `${tip}:.git-blame-ignore-revs`]);
    const declared = new Set(listed?.toLowerCase().match(/^[0-9a-f]{40,64}\b/gm));
    const ignored = graph.commits.flatMap(({ sha, subject }) =>
      declared.has(sha) || isMechanical(subject) ? [sha] : [],
    );
    const file = join(repository.scratchDir, 'ignored-revisions');
    await writeFile(file, ignored.join('\n'));
    return new Blame(parts, new Set(ignored), file);
  }

  private constructor(parts: BlameParts, ignored: ReadonlySet<string>, ignoreFile: string) {
    this.#parts = parts;
    this.#ignored = ignored;
    this.#ignoreFile = ignoreFile;
  }

  /** Omits lines that only an ignored commit wrote. */
  async trace(revision: string, lines: readonly SuspectLine[]): Promise<BlamedLine[]> {
    const blamed: BlamedLine[] = [];
    for (const [path, ofFile] of Map.groupBy(lines, (line) => line.path)) {
      const origins = await this.#followReverts(await this.#blameAuthors(revision, path, ofFile), MAX_HOPS);
      for (const { sha, number, path: origin } of origins)
        if (!this.#ignored.has(sha)) blamed.push({ path, number, sha, origin });
    }
    return blamed;
  }

  /** Repeats the blame while it ends at commits that turn out to change only formatting. */
  async #blameAuthors(revision: string, path: string, lines: readonly SuspectLine[]): Promise<Origin[]> {
    const numbers = new Set(lines.map(({ number }) => number));
    const formatters = new Set<string>();
    for (let hops = 0; ; hops++) {
      const ignore = [...formatters].map((sha) => `--ignore-rev=${sha}`);
      const all = await this.#blame(revision, path, [...lines.map(toRange), ...ignore]);
      const origins = all.filter(({ number }) => numbers.has(number));
      const known = formatters.size;
      for (const sha of new Set(origins.map((origin) => origin.sha)))
        if (await this.#onlyFormats(sha)) formatters.add(sha);
      if (formatters.size === known || hops === MAX_HOPS) return origins.filter(({ sha }) => !formatters.has(sha));
    }
  }

  async #onlyFormats(sha: string): Promise<boolean> {
    const { graph, diffs } = this.#parts;
    const commit = graph.get(sha);
    if (commit === undefined) return false;
    const files = (await diffs.listFiles(commit)).filter(({ path }) => isSourcePath(path));
    return files.length > 0 && !exceeds(files, MAX_CHANGE) && (await diffs.listSources(commit)).length === 0;
  }

  /** A line that a revert restored belongs to its author from before the reverted commit. */
  async #followReverts(origins: readonly Origin[], hops: number): Promise<Origin[]> {
    const followed: Origin[] = [];
    for (const group of Map.groupBy(origins, ({ sha, path }) => `${sha}:${path}`).values()) {
      const earlier = group[0] === undefined || hops === 0 ? [] : await this.#blameBeforeRevert(group[0]);
      for (const origin of group) {
        const twin = earlier.find(({ text }) => text === origin.text);
        const found = twin && (await this.#followReverts([{ ...twin, number: origin.number }], hops - 1));
        followed.push(...(found ?? [origin]));
      }
    }
    return followed;
  }

  async #blameBeforeRevert({ sha, path }: Origin): Promise<Origin[]> {
    const { graph, repository } = this.#parts;
    const commit = graph.get(sha);
    const before = commit && graph.listReverted(commit)[0]?.parents[0];
    if (before === undefined || (await repository.query(['cat-file', '-e', `${before}:${path}`])) === undefined)
      return [];
    return this.#blame(before, path, []);
  }

  async #blame(revision: string, path: string, options: readonly string[]): Promise<Origin[]> {
    const fixed = ['--line-porcelain', '-w', '-M', '-C', `--ignore-revs-file=${this.#ignoreFile}`];
    const { text } = await this.#parts.repository.read(['blame', ...fixed, ...options, revision, '--', path]);
    return [...text.matchAll(PORCELAIN_ENTRY)].map(({ groups: { sha = '', number, path = '', text = '' } = {} }) => ({
      sha,
      number: Number(number),
      path: unquotePath(path),
      text: text.trim(),
    }));
  }
}

/** Only a short line gets context: in a larger range, git misses some moves that it finds for the line alone. */
function toRange({ number, text }: SuspectLine): string {
  const context = text.replaceAll(/[^a-z\d]/gi, '').length > MIN_MOVE_CHARS ? 0 : CONTEXT_LINES;
  return `-L${Math.max(1, number - context)},${number + context}`;
}
