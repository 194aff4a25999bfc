import type { Finding } from '../../../../protocols/result.ts';
import type { ChangedFile } from '../../../ports/forge.ts';
import { diffLines } from '../../diff/lines.ts';

/**
 * Something certain about a change, with its place. The title identifies a remark across commits and versions of the
 * mesh: a reworded title would settle the old remark and post a new one.
 */
export type Fact = Finding & { readonly where: string; readonly line: number };

/** The parts of a change that rules look at. */
export interface Change {
  /** Title of the pull request. */
  readonly title?: string | undefined;
  readonly files: readonly ChangedFile[];
  /** Paths of all files after the change; undefined if they are unknown. */
  readonly paths?: readonly string[] | undefined;
  /** Full texts of files after the change: those that `textsWanted` names, as far as they could be read. */
  readonly texts: ReadonlyMap<string, string>;
}

export interface NewLine {
  readonly text: string;
  readonly line: number;
}

/** The new lines of a change. Lines that were only moved or indented are not new. */
export class NewLines {
  readonly #removed: ReadonlySet<string>;
  readonly #known = new Map<ChangedFile, readonly NewLine[]>();

  constructor(files: readonly ChangedFile[]) {
    const removed = files.flatMap(({ patch = '' }) => patch.split('\n').filter((line) => line.startsWith('-')));
    this.#removed = new Set(removed.map((line) => line.slice(1).trim()));
  }

  of(file: ChangedFile): readonly NewLine[] {
    const known = this.#known.get(file);
    if (known !== undefined) return known;
    const lines = diffLines(file.patch ?? '').flatMap(({ text, line }): NewLine[] => {
      const isNew = line !== undefined && text.startsWith('+') && !this.#removed.has(text.slice(1).trim());
      return isNew ? [{ text: text.slice(1), line }] : [];
    });
    this.#known.set(file, lines);
    return lines;
  }

  /** Returns whether any removed line matches. */
  hadLine(form: RegExp): boolean {
    return [...this.#removed].some((line) => form.test(line));
  }
}

/** A rule: returns what it finds in a change. */
export type Rule = (change: Change, lines: NewLines) => readonly Fact[];
