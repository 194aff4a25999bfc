import { flatMapInTurns, yieldIfDue } from '#lib/turns.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { type Hunk, matchesNewSide, parseHunks, splitLines } from '#roles/text/diff/hunks.ts';
import { classifyUnnamed, rankFiles } from '#roles/text/diff/rank.ts';
import type { GatedGit } from '../../context/gate/gate-git.ts';
import type { ToolContext } from '../../context/task/tool-context.ts';
import { detectLanguage, type Language } from './definitions.ts';

/** A changed file of source code that existed before the change. */
export interface ChangedSource {
  readonly file: ChangedFile;
  readonly language: Language;
  readonly hunks: readonly Hunk[];
  /** At the head. Absent if the file is removed or unreadable, or if it does not match its patch. */
  readonly lines?: readonly string[];
}

const MAX_FILES = 200;
/** About as much as one review reads. The parsed versions of a file take ten times the memory of its patch. */
export const MAX_SOURCE_PATCH_CHARS = 2_000_000;

/** Returns the first files, as far as their versions are worth reading whole. */
export function selectLeadingFiles(ranked: readonly ChangedFile[]): ChangedFile[] {
  let remaining = MAX_SOURCE_PATCH_CHARS;
  return ranked.filter(({ patch = '' }) => {
    if (patch.length > remaining) return false;
    remaining -= patch.length;
    return true;
  });
}

/** Reads the most relevant changed files in one batch, and returns them in that order. @throws MeshError of `git` */
export async function loadChangedSources(
  files: readonly ChangedFile[],
  toolContext: ToolContext,
  git: GatedGit,
): Promise<ChangedSource[]> {
  const { repository, ref, signal } = toolContext;
  const existing = rankFiles(files).filter((file) => file.status !== 'added' && classifyUnnamed(file) === undefined);
  const sources: ChangedSource[] = [];
  for (const file of selectLeadingFiles(existing)) {
    await yieldIfDue();
    const language = detectLanguage(file.path);
    const hunks = language && file.patch !== undefined ? parseHunks(file.patch) : undefined;
    if (language && hunks) sources.push({ file, language, hunks });
    if (sources.length === MAX_FILES) break;
  }
  if (sources.length === 0) return [];
  const texts = await git.readFiles({ repository, ref, paths: sources.map(({ file }) => file.path) }, signal);
  return flatMapInTurns(sources, (source) => {
    const text = texts.get(source.file.path);
    const lines = text === undefined ? undefined : splitLines(text);
    return [lines && matchesNewSide(source.hunks, lines) ? { ...source, lines } : source];
  });
}
