import type { CodePlace } from '#protocols/work/code-place.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { parseDiffLines } from '#roles/text/diff/lines.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { ReadFile } from '../../repository/file-reader.ts';
import { revertChange } from '../../runtime/tools/files/base-file.ts';

/** What the check of findings may read. Excluded files are not part of it. */
export interface EvidenceSource {
  /** The commit that `files` lead to. */
  readonly head: string;
  readonly files: readonly ChangedFile[];
  readonly read: ReadFile;
  /** Returns the repository's files, and the changed ones. */
  readonly listPaths: () => Promise<readonly string[]>;
  readonly redact: Redact;
}

/** Lines of a file at a commit. The range may exceed the file. */
export interface LinesAtCommit extends CodePlace {
  readonly head: string;
}

type FileVersion = Pick<LinesAtCommit, 'path' | 'head' | 'isBase'>;

export function toVersionKey({ path, head, isBase }: FileVersion): string {
  return `${head} ${isBase === true} ${path}`;
}

/** The lines of a finding about an earlier commit are not those of this diff. */
export function findChange({ path, head }: FileVersion, source: EvidenceSource): ChangedFile | undefined {
  return head === source.head ? source.files.find((each) => each.path === path) : undefined;
}

/** Returns the text of a file, unmasked; undefined if it cannot be read. */
export async function readVersion(version: FileVersion, source: EvidenceSource): Promise<string | undefined> {
  const file = findChange(version, source);
  const text = (file && deriveText(file)) ?? (await source.read({ path: version.path, ref: version.head }));
  if (version.isBase !== true || text === undefined) return text;
  return file && revertChange(file, text);
}

/** Returns the lines of a file as a model may see them; none if it cannot be read. */
export async function readShownLines(version: FileVersion, source: EvidenceSource): Promise<string[]> {
  const text = await readVersion(version, source);
  return text ? source.redact(cleanPlain(text).value).replace(/\n$/, '').split('\n') : [];
}

/** A new or a removed file needs no request to the forge. */
function deriveText({ status, patch }: ChangedFile): string | undefined {
  if (status === 'removed') return '';
  if (status !== 'added' || !patch) return undefined;
  const added = parseDiffLines(patch).filter(({ text }) => text.startsWith('+'));
  return added.map(({ text }) => `${text.slice(1)}\n`).join('');
}
