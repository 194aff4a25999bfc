import { createHash } from 'node:crypto';
import type { ChangedFile } from '../../../roles/ports/forge/forge.ts';
import { changesBetween, type Modes, type Snapshot } from './patch.ts';

interface Commit {
  readonly files: Snapshot;
  readonly modes?: Modes;
  readonly parent?: string;
}

/** A file whose three functions have the same body, so that a patch does not show which one it changes. */
export const HANDLERS = 'src/orders.ts';
export const GUARD = '  check(row);';

export function writeHandlers(guarded?: number): string {
  const toBody = (i: number) => [
    '  a();',
    '  b();',
    '  c();',
    ...(i === guarded ? [GUARD] : []),
    '  d();',
    '  e();',
    '  f();',
  ];
  return ['view', 'edit', 'drop'].map((name, i) => `function ${name}(row) {\n${toBody(i).join('\n')}\n}\n`).join('');
}

const ROOT_FILES: Snapshot = { 'README.md': '# Shop\n', [HANDLERS]: writeHandlers() };
/** The first commit. Pull requests start from it. */
export const ROOT = shaOf(ROOT_FILES, 'main');

/** The commits of the repository and its forks, and the branches that pull requests can target. There are no merges. */
export class History {
  readonly #commits = new Map<string, Commit>([[ROOT, { files: ROOT_FILES }]]);
  readonly branches = new Map<string, string>([
    ['main', ROOT],
    ['release', ROOT],
  ]);

  /** @param changes an undefined text deletes the file @param name distinguishes commits with the same files */
  commit(
    parent: string,
    changes: Readonly<Record<string, string | undefined>>,
    name: string,
    newModes: Modes = {},
  ): string {
    const entries = Object.entries({ ...this.filesAt(parent), ...changes });
    const files = Object.fromEntries(entries.flatMap(([path, text]) => (text === undefined ? [] : [[path, text]])));
    const modes = Object.entries({ ...this.modesAt(parent), ...newModes }).filter(
      ([path, mode]) => mode && path in files,
    );
    const sha = shaOf(files, name + modes.join());
    this.#commits.set(sha, { files, modes: Object.fromEntries(modes), parent });
    return sha;
  }

  /** Returns the commit of a branch, of `HEAD` or of a hash. */
  resolve(ref: string): string {
    return this.branches.get(ref === 'HEAD' ? 'main' : ref) ?? ref;
  }

  filesAt(ref: string): Snapshot {
    return this.#commits.get(this.resolve(ref))?.files ?? ROOT_FILES;
  }

  modesAt(ref: string): Modes {
    return this.#commits.get(this.resolve(ref))?.modes ?? {};
  }

  /** Returns `base..head`, oldest first. */
  listCommits(base: string, head: string): string[] {
    const known = new Set(this.#listAncestors(base));
    return this.#listAncestors(head)
      .filter((sha) => !known.has(sha))
      .reverse();
  }

  findMergeBase(base: string, head: string): string {
    const known = new Set(this.#listAncestors(base));
    return this.#listAncestors(head).find((sha) => known.has(sha)) ?? ROOT;
  }

  /** Returns the diff `base...head`. */
  diff(base: string, head: string): ChangedFile[] {
    const from = this.findMergeBase(base, head);
    return changesBetween(this.filesAt(from), this.filesAt(head), this.modesAt(from), this.modesAt(head));
  }

  /** Starts with the commit itself. */
  #listAncestors(ref: string): string[] {
    const sha = this.resolve(ref);
    const parent = this.#commits.get(sha)?.parent;
    return parent === undefined ? [sha] : [sha, ...this.#listAncestors(parent)];
  }
}

function shaOf(files: Snapshot, name: string): string {
  return createHash('sha1')
    .update(JSON.stringify([files, name]))
    .digest('hex');
}
