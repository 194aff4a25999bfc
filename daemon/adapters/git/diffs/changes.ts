import { omitUndefined } from '#lib/omit-undefined.ts';
import { sumBy } from '#lib/sum.ts';
import { filterInTurns, yieldIfDue } from '#lib/turns.ts';
import { isPointer, parseGitMode } from '#protocols/repositories/file-mode.ts';
import type { DiffRequest } from '#roles/ports/forge/diffs.ts';
import type { ChangedFile, Listing } from '#roles/ports/forge/forge.ts';
import { rankFiles } from '#roles/text/diff/rank.ts';
import type { ScratchClone } from './scratch-clone.ts';
import { storeAsUtf8 } from './utf16.ts';

export interface ChangeBounds {
  /** Number of files that are listed. */
  readonly files: number;
  /** Size of a file's old and new text together; its patch is at most twice as large. */
  readonly fileBytes: number;
  /** Size of all patches. */
  readonly patchBytes: number;
}

/** A source without `fetch` already has both commits and their files. Without `read`, UTF-16 counts as binary. */
type DiffSource = Pick<ScratchClone, 'run'> & Partial<Pick<ScratchClone, 'fetch' | 'read'>>;

/** A file in one commit. */
interface FileVersion {
  readonly mode: string;
  readonly id: string;
}

/** A changed file, before its lines are compared. */
interface RawChange extends ChangedFile {
  readonly before: FileVersion | undefined;
  readonly after: FileVersion | undefined;
}

const STATUSES: Readonly<Record<string, ChangedFile['status']>> = {
  A: 'added',
  D: 'removed',
  M: 'modified',
  R: 'renamed',
};
const SUBMODULE_MODE = '160000';
const BINARY_OUTPUT = /(^|\n)Binary files /;
/** One NUL makes git treat a file as binary, while an interpreter may still run it. */
const SOURCE_FILE =
  /\.(c|cc|cpp|cs|go|h|hpp|html?|java|[cm]?[jt]sx?|kts?|lua|php|pl|ps1|py|rb|rs|sh|sql|swift|vue|ya?ml)$/i;

/** Compares two commits. Beyond the bounds, the most relevant files come first. @throws MeshError `git-failed` */
export async function computeChanges(
  clone: DiffSource,
  { base, head, isWanted }: DiffRequest,
  bounds: ChangeBounds,
): Promise<Listing<ChangedFile>> {
  await clone.fetch?.([base, head], '--depth=1', '--filter=blob:none');
  const all = parseRaw(await clone.run(['diff-tree', '-r', '-z', '--raw', '--find-renames', base, head]));
  const ranked = rankFiles(all).slice(0, bounds.files);
  const wanted = await filterInTurns(ranked, (change) => hasNewContent(change) && isWanted(change));
  const compared = new Map<RawChange, Partial<ChangedFile>>();
  let remainingBytes = bounds.patchBytes;
  const sizes = await fetchSizes(clone, wanted);
  for (const batch of splitIntoBatches(wanted, sizes, bounds.fileBytes)) {
    const outputs = await runDiffBatch(clone, batch);
    const binaries = batch.filter((_, i) => BINARY_OUTPUT.test(outputs[i] ?? ''));
    const decoded = await compareDecoded(clone, binaries, sizes);
    for (const [i, change] of batch.entries()) {
      await yieldIfDue();
      const { patch, ...rest } = decoded.get(change) ?? parseOutput(change.path, outputs[i] ?? '');
      // A copy, because a slice would keep all of git's output in memory.
      const copy = Buffer.from(patch ?? '');
      const fits = copy.length <= remainingBytes;
      if (fits) remainingBytes -= copy.length;
      const text = fits ? { patch: copy.toString() } : { isOmitted: true as const };
      compared.set(change, patch === undefined ? rest : { ...rest, ...text });
    }
  }
  const listed = new Set(ranked);
  const items = all
    .filter((change) => listed.has(change))
    .map((change): ChangedFile => {
      const { before: _, after, ...rest } = change;
      const file = { ...rest, ...(after && { blobId: after.id }) };
      return hasNewContent(change) ? { ...file, ...(compared.get(change) ?? { isOmitted: true }) } : file;
    });
  return { items, cut: items.length < all.length };
}

/** Parses `:MODE MODE ID ID STATUS NUL PATH NUL`; a rename has two paths. */
function parseRaw(raw: string): RawChange[] {
  const fields = raw.split('\0');
  const changes: RawChange[] = [];
  for (let i = 0; i + 1 < fields.length;) {
    const [oldMode = '', newMode = '', oldId = '', newId = '', letter = ''] = (fields[i++] ?? '').slice(1).split(' ');
    const status = STATUSES[letter.charAt(0)] ?? 'other';
    const previous = status === 'renamed' && { previousPath: fields[i++] ?? '' };
    changes.push({
      path: fields[i++] ?? '',
      status,
      additions: 0,
      deletions: 0,
      ...previous,
      ...omitUndefined({ mode: parseGitMode(newMode), previousMode: parseGitMode(oldMode) }),
      before: status === 'added' ? undefined : { mode: oldMode, id: oldId },
      after: status === 'removed' ? undefined : { mode: newMode, id: newId },
    });
  }
  return changes;
}

/** A text that became the target of a link is new too. */
function hasNewContent({ before, after, mode, previousMode }: RawChange): boolean {
  return before?.id !== after?.id || isPointer(mode) !== isPointer(previousMode);
}

function getBlobIds({ before, after }: RawChange): string[] {
  return [before, after].flatMap((each) => (each === undefined || each.mode === SUBMODULE_MODE ? [] : [each.id]));
}

/** Fetches the texts of the files in one request. Returns their sizes by id. */
async function fetchSizes(clone: DiffSource, changes: readonly RawChange[]): Promise<ReadonlyMap<string, number>> {
  const ids = [...new Set(changes.flatMap(getBlobIds))];
  const list = async () => {
    const command = ['cat-file', '--batch-check=%(objectname) %(objectsize)'] as const;
    // A partial clone would fetch each named object by itself, and a whole repository has too many to list.
    const text = await (clone.fetch === undefined
      ? clone.run(command, ids.map((id) => `${id}\n`).join(''))
      : clone.run([...command, '--batch-all-objects']));
    return new Map(text.split('\n').map((line) => [line.split(' ')[0] ?? '', Number(line.split(' ')[1])]));
  };
  const sizes = await list();
  const missing = ids.filter((id) => !sizes.has(id));
  if (missing.length === 0 || clone.fetch === undefined) return sizes;
  await clone.fetch(missing, '--filter=blob:none');
  return list();
}

/** Groups files so that git's output for each group is bounded. Oversized files are omitted. */
function splitIntoBatches(
  changes: readonly RawChange[],
  sizes: ReadonlyMap<string, number>,
  maxBytes: number,
): RawChange[][] {
  const batches: RawChange[][] = [];
  let remainingBytes = -1;
  for (const change of changes) {
    const bytes = sumBy(getBlobIds(change), (id) => sizes.get(id) ?? Number.POSITIVE_INFINITY);
    if (bytes > maxBytes) continue;
    if (bytes > remainingBytes) {
      batches.push([]);
      remainingBytes = maxBytes;
    }
    batches.at(-1)?.push(change);
    remainingBytes -= bytes;
  }
  return batches;
}

/**
 * Returns git's output for each file. It compares two trees in which the files are named by their index, so that one
 * process does it for any number of files, and no path has to be passed to git or read from it.
 */
async function runDiffBatch(clone: DiffSource, changes: readonly RawChange[]): Promise<string[]> {
  const writeTree = async (side: 'before' | 'after') => {
    const entries = changes.map(({ [side]: version }, i) =>
      version ? `${version.mode} ${version.mode === SUBMODULE_MODE ? 'commit' : 'blob'} ${version.id}\t${i}\n` : '',
    );
    return (await clone.run(['mktree'], entries.join(''))).trim();
  };
  const trees = [await writeTree('before'), await writeTree('after')];
  const text = await clone.run(['diff-tree', '-p', '--no-renames', '--no-ext-diff', '--no-textconv', ...trees]);
  const outputs = changes.map(() => '');
  // Not `^` with the flag `m`, which also matches after a carriage return inside a line.
  for (const section of text.split(/(?<=\n)(?=diff --git )/)) {
    const index = /^diff --git a\/(\d+) /.exec(section)?.[1];
    const start = section.search(/(?<=\n)(@@ |Binary files )/);
    // A file that became a link has two sections.
    if (index !== undefined && start !== -1) outputs[Number(index)] += section.slice(start);
  }
  return outputs;
}

/** Compares the files that git takes for binary, but whose versions are all text. */
async function compareDecoded(
  clone: DiffSource,
  binaries: readonly RawChange[],
  sizes: ReadonlyMap<string, number>,
): Promise<ReadonlyMap<RawChange, Partial<ChangedFile>>> {
  if (binaries.length === 0 || clone.read === undefined) return new Map();
  const toFile = (hash: string) => ({ path: hash, hash, bytes: sizes.get(hash) ?? 0, executable: false });
  const ids = await storeAsUtf8(clone, await clone.read(binaries.flatMap(getBlobIds).map(toFile)));
  const texts = binaries.filter((change) => getBlobIds(change).every((id) => ids.has(id)));
  if (texts.length === 0) return new Map();
  const toUtf8 = (version: FileVersion | undefined) => version && { ...version, id: ids.get(version.id) ?? version.id };
  const outputs = await runDiffBatch(
    clone,
    texts.map((change) => ({ ...change, before: toUtf8(change.before), after: toUtf8(change.after) })),
  );
  // No forge shows these lines, and a suggestion in UTF-8 would corrupt the file.
  return new Map(
    texts.map((change, i) => [change, { ...parseOutput(change.path, outputs[i] ?? ''), isFromGit: true }]),
  );
}

function parseOutput(path: string, output: string): Partial<ChangedFile> {
  if (output === '') return {};
  const lines = output.slice(0, -1).split('\n');
  if (BINARY_OUTPUT.test(output)) {
    // A binary that became a link has hunks too.
    return SOURCE_FILE.test(path) || lines.length > 1 ? { isOmitted: true } : { isBinary: true };
  }
  const count = (sign: string) => lines.filter((line) => line.startsWith(sign)).length;
  return { additions: count('+'), deletions: count('-'), patch: output.slice(0, -1) };
}
