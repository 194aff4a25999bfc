import { BoundedMap } from '#lib/bounded-map.ts';
import { flatMapInTurns } from '#lib/turns.ts';
import type { Finding } from '#protocols/work/result.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { parseDiffLines } from '#roles/text/diff/lines.ts';

/**
 * A certain finding about a change, with its location. The title identifies its remark across commits: after rewording
 * one, add the old title to `../legacy.ts`. It must not contain `: `, where a posted title ends.
 */
export type LineFinding = Finding & { readonly where: string; readonly line: number };

/** The parts of a change that rules look at. */
export interface ChangeUnderReview {
  /** Title of the pull request. */
  readonly title?: string;
  readonly files: readonly ChangedFile[];
  /** Paths of all files after the change; undefined if they are unknown. */
  readonly paths?: readonly string[];
  /** Full texts of files after the change: those that `selectFullTextFiles` names, as far as they could be read. */
  readonly texts: ReadonlyMap<string, string>;
}

export interface NewLine {
  readonly text: string;
  readonly line: number;
}

/** The new lines of a change. Lines that were only moved or indented are not new. */
export class NewLines {
  readonly #removed: ReadonlySet<string>;
  /** Only of the last file, because the lines of a change take several times the memory of its patches. */
  readonly #cache = new BoundedMap<ChangedFile, readonly NewLine[]>(1);

  private constructor(removed: ReadonlySet<string>) {
    this.#removed = removed;
  }

  static async load(files: readonly ChangedFile[]): Promise<NewLines> {
    const removed = await flatMapInTurns(files, ({ patch = '' }) =>
      patch.split('\n').filter((line) => line.startsWith('-')),
    );
    return new NewLines(new Set(await flatMapInTurns(removed, (line) => [line.slice(1).trim()])));
  }

  of(file: ChangedFile): readonly NewLine[] {
    return this.#cache.getOrInsertComputed(file, () =>
      parseDiffLines(file.patch ?? '').flatMap(({ text, line }): NewLine[] => {
        const isNew = line !== undefined && text.startsWith('+') && !this.#removed.has(text.slice(1).trim());
        return isNew ? [{ text: text.slice(1), line }] : [];
      }),
    );
  }

  /** Returns whether any removed line matches. */
  hasRemovedLine(pattern: RegExp): boolean {
    return [...this.#removed].some((line) => pattern.test(line));
  }
}

/** A rule: returns what it finds in a change. */
export type FactRule = (change: ChangeUnderReview, lines: NewLines) => readonly LineFinding[];
