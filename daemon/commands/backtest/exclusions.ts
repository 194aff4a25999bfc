import { toFileRules } from '#agents/context/gate/file-rules.ts';
import { gateChanges } from '#agents/context/gate/gate-changes.ts';
import { MeshError } from '#protocols/errors.ts';
import { MAX_CHARS, readRepositorySettings } from '#protocols/repositories/read-repository-settings.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { isPathReadable, isPathSelected } from '#roles/text/patterns/selection.ts';
import type { Checkout } from '../review/checkout/checkout.ts';
import { diffCommits, readCommitFile } from '../review/checkout/checkout-forge.ts';
import { readSettings } from '../review/checkout/settings.ts';
import type { Change, Fix } from './history/history.ts';

/** A past change, within `reviews.paths` of its time and of today. */
export interface VisibleChange {
  readonly files: readonly ChangedFile[];
  /** The paths of the other changed files. */
  readonly omitted: readonly string[];
  readonly paths: readonly string[];
  /** The text of `.mindmesh.yaml` with those paths; absent if today's settings add nothing. */
  readonly settingsText?: string;
}

/** Applies the exclusions of `HEAD` and the working tree to older commits: they say what may be sent to a model now. */
export class Exclusions {
  readonly #checkout: Checkout;
  readonly #tip: string;
  /** The lists of `reviews.paths`. A file must pass each. */
  readonly #today: readonly (readonly string[])[];
  readonly #signal: AbortSignal;

  /** @throws MeshError `exclusions-unknown` */
  static async load(
    checkout: Checkout,
    tip: string,
    defaults: readonly string[],
    signal: AbortSignal,
  ): Promise<Exclusions> {
    const { settings, problems, lacksExclusions } = await readSettings(checkout, tip);
    if (lacksExclusions) throw unknownExclusions('HEAD', problems.join('; '), 'Fix .mindmesh.yaml and commit it.');
    const working = await readSettings(checkout, undefined);
    if (working.lacksExclusions)
      throw unknownExclusions('the working tree', working.problems.join('; '), 'Fix .mindmesh.yaml.');
    const excluded = defaults.filter((pattern) => pattern.startsWith('!'));
    return new Exclusions(checkout, tip, [excluded, settings.reviews.paths, working.settings.reviews.paths], signal);
  }

  private constructor(checkout: Checkout, tip: string, today: readonly (readonly string[])[], signal: AbortSignal) {
    this.#checkout = checkout;
    this.#tip = tip;
    this.#today = today;
    this.#signal = signal;
  }

  /** @throws MeshError `exclusions-unknown`, `git-failed` */
  async apply({ base, commit }: Change): Promise<VisibleChange> {
    const refuse = (problem: string) => unknownExclusions(commit.slice(0, 10), problem, 'Backtest other fixes.');
    const { settings, problems, lacksExclusions } = await readSettings(this.#checkout, base);
    if (lacksExclusions) throw refuse(problems.join('; '));
    const { items } = await diffCommits(this.#checkout, { base, head: commit }, this.#signal);
    const exclusions = this.#today.flat().filter((pattern) => pattern.startsWith('!'));
    // One list cannot hold two selections, so the files that today's does not select are excluded by name.
    const unselected = items
      .map(({ path }) => path)
      .filter((path) => isPathReadable(exclusions, path) && !this.#today.every((each) => isPathSelected(each, path)));
    const moved = exclusions.length > 0 ? await this.#listMoved(commit) : [];
    const added = [...exclusions, ...[...unselected, ...moved].map(toExclusion)];
    const paths = [...new Set([...settings.reviews.paths, ...added])];
    const visible = items.filter((file) => isPathSelected(paths, file.path) && isFileReadable(paths, file));
    const omitted = items.filter((file) => !visible.includes(file)).map(({ path }) => path);
    const read = async (path: string) => (await readCommitFile(this.#checkout, commit, path))?.text;
    const { items: files } = await gateChanges({ items: visible, cut: false }, toFileRules(paths), read);
    if (added.every((pattern) => settings.reviews.paths.includes(pattern))) return { files, omitted, paths };
    const settingsText = JSON.stringify({ reviews: { ...settings.reviews, paths } });
    if (readRepositorySettings(settingsText).problems.length > 0)
      throw refuse(
        `the exclusions of that time and of today do not fit into ${MAX_CHARS} characters of valid patterns`,
      );
    return { files, omitted, paths, settingsText };
  }

  /** Returns the files of a bug under their names in the commit that introduced it. */
  async locateBug({ commit }: Change, fix: Fix): Promise<readonly string[]> {
    if (fix.origins !== undefined) return fix.origins;
    // In two steps, because the fix may rewrite a file beyond recognition.
    const byFix = await this.#findRenames(fix.base, fix.commit);
    const earlier = await this.#findRenames(commit, fix.base);
    return fix.paths.map((path) => byFix.get(path) ?? path).map((path) => earlier.get(path) ?? path);
  }

  /** Returns the old paths by the new ones. */
  async #findRenames(older: string, newer: string): Promise<Map<string, string>> {
    const options = ['-r', '-z', '--find-renames', '--diff-filter=R', '--name-status'];
    const renames = await this.#checkout.run(['diff-tree', ...options, older, newer]);
    return new Map(renames.matchAll(/R\d+\0([^\0]+)\0([^\0]+)\0/g).map(([, from = '', to = '']) => [to, from]));
  }

  /** Returns the files of a commit that have moved to an excluded path, or their directories if all files have. */
  async #listMoved(commit: string): Promise<string[]> {
    const renames = await this.#findRenames(commit, this.#tip);
    const isReadable = (path: string) => isPathReadable(this.#today.flat(), path);
    const moved = new Set([...renames].flatMap(([to, from]) => (isReadable(from) && !isReadable(to) ? [from] : [])));
    if (moved.size === 0) return [];
    const all = (await this.#checkout.run(['ls-tree', '-r', '-z', '--name-only', commit])).split('\0');
    const kept = new Set(all.filter((path) => !moved.has(path)).flatMap(listPrefixes));
    return [...moved].map((path) => listPrefixes(path).find((prefix) => !kept.has(prefix)) ?? path);
  }
}

/** The patch of a moved file shows lines of its old version. */
export function isFileReadable(paths: readonly string[], { path, previousPath = path }: ChangedFile): boolean {
  return isPathReadable(paths, path) && isPathReadable(paths, previousPath);
}

function unknownExclusions(revision: string, problem: string, fix: string): MeshError {
  return new MeshError('exclusions-unknown', { repository: revision, problem }, { fix });
}

/** Wildcards replace the characters that have a meaning in a pattern. */
function toExclusion(path: string): string {
  return `!/${path.replaceAll(/[^\p{L}\p{N}_./-]/gu, '*')}`;
}

/** `a/b/c` → `a`, `a/b`, `a/b/c`. */
function listPrefixes(path: string): string[] {
  return path.split('/').map((_, at, names) => names.slice(0, at + 1).join('/'));
}
