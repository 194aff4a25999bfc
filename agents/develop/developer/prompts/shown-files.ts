import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { loadFileRules } from '../../../context/gate/file-rules.ts';
import { gateFiles } from '../../../context/gate/gate-workspace.ts';
import { excerptConflicts, hasConflictMarker } from '../../../repository/diff/merge-texts.ts';
import { classifyPath } from '../../../runtime/rules/paths.ts';
import { type DeveloperState, listOwnChanges } from '../state.ts';
import { EMPTY_DRAFT, listOpenedFiles, toChanges } from '../tools/conversation.ts';
import { applyToWorkspaceBase } from '../workbench.ts';
import type { DeveloperStep } from './developer-step.ts';
import { fenceText } from './fence-text.ts';

export interface ShownFiles {
  /** Fenced; empty if there is nothing to show. */
  readonly text: string;
  /** The files that it holds in full. */
  readonly shown: readonly string[];
}

interface FileQuery {
  readonly bytes: number;
  readonly canRead: boolean;
  /** Files that the conversation already holds. Absent for a first prompt. */
  readonly seen?: readonly string[];
}

/** About 150 000 tokens. */
const MAX_SHOWN_BYTES = 450_000;
/** Of a longer file, a model with tools reads only the lines that it needs. */
const MAX_UNREQUESTED_BYTES = 4_000;
const LINES_AROUND_CONFLICT = 20;
const EXCERPTS = 'Of these files, only the conflicts are shown. Resolve them by edits:';
const OMITTED_FILES = 'These files are not shown. Change them only by edits:';
const READ_HINT = 'Use read_file for the lines that you need.';

/**
 * Shows the files that the model is about to change or has requested, with the changes so far. Of a long file with
 * conflicts, it shows those.
 */
export async function showFiles(state: DeveloperState, query: FileQuery, step: DeveloperStep): Promise<ShownFiles> {
  const changes = [...state.changes, ...toChanges(state.dialogue?.draft ?? EMPTY_DRAFT, '')];
  const { files, base } = await applyToWorkspaceBase(changes, step.parts);
  const read = gateFiles(base.values(), await loadFileRules(step.toolContext), files);
  const requested = [...(state.wanted ?? []), ...(state.plan?.wants ?? [])];
  const generated = changes
    .slice(state.review?.merge?.seeds ?? state.review?.proofSeeds)
    .flatMap((change) => [...change.files, ...change.tests])
    .flatMap(({ path, madeBy }) => (madeBy === undefined ? [] : [path]));
  const opened = state.dialogue === undefined ? [] : listOpenedFiles(state.dialogue);
  const conflicted = (state.review?.merge?.conflicts ?? []).filter((path) => hasConflictMarker(files.get(path) ?? ''));
  const { redact } = step.parts;
  const texts = new Map<string, string>();
  const excerpts: string[] = [];
  const omitted: string[] = [];
  let remaining = Math.min(MAX_SHOWN_BYTES, query.bytes);
  const findReasonToOmit = (path: string, text: string, isRequested: boolean) => {
    if (text.includes('\0')) return 'binary';
    if (!isRequested && (classifyPath(path).has('lock') || generated.includes(path))) return 'generated';
    const limit = query.canRead && !isRequested ? Math.min(remaining, MAX_UNREQUESTED_BYTES) : remaining;
    return Buffer.byteLength(text) > limit ? `too long: ${text.trimEnd().split('\n').length} lines` : undefined;
  };
  const unopened = listAffectedPaths(state, query).filter((path) => !opened.includes(path));
  for (const path of new Set([...requested, ...conflicted, ...unopened])) {
    if (query.seen?.includes(path)) continue;
    if (files.has(path) ? files.get(path) === null : !base.has(path)) continue;
    const text = await read(path);
    if (text === undefined) {
      omitted.push(`${path} (excluded)`);
      continue;
    }
    const conflicts = conflicted.includes(path) ? formatConflicts(path, text, redact) : '';
    // The model may replace only a file that it has seen whole, and that is shorter than edits of most of its lines.
    const reason = findReasonToOmit(path, text, requested.includes(path) || conflicts.length > text.length / 2);
    if (reason === undefined) {
      texts.set(path, text);
      remaining -= Buffer.byteLength(text);
    } else if (conflicts !== '' && Buffer.byteLength(conflicts) <= remaining) {
      excerpts.push(conflicts);
      remaining -= Buffer.byteLength(conflicts);
    } else omitted.push(`${path} (${reason})`);
  }
  const code = [...texts].map(([path, text]) => `=== ${path} (whole)\n${text}`).join('\n\n');
  const blocks = [
    ...(texts.size === 0 ? [] : [fenceText('CODE', code, redact)]),
    ...(excerpts.length === 0 ? [] : [EXCERPTS, fenceText('CONFLICTS', excerpts.join('\n'), redact)]),
    ...(omitted.length === 0 ? [] : [OMITTED_FILES, fenceText('PATHS', omitted.join('\n'), redact)]),
    ...(omitted.length + excerpts.length > 0 && query.canRead ? [READ_HINT] : []),
  ];
  return { text: blocks.join('\n'), shown: [...texts.keys()] };
}

function formatConflicts(path: string, text: string, redact: Redact): string {
  // The whole file is masked first, because an excerpt may start within a private key.
  return excerptConflicts(redact(cleanPlain(text).value), LINES_AROUND_CONFLICT)
    .map((each) => `=== ${path} (lines ${each.first} to ${each.last})\n${each.text}`)
    .join('\n');
}

function listAffectedPaths(state: DeveloperState, { canRead, seen }: FileQuery): string[] {
  const { plan, review } = state;
  const planned = [...(plan?.files.filter(({ action }) => action !== 'remove') ?? []), ...(plan?.tests ?? [])];
  if (seen !== undefined) return planned.map(({ path }) => path);
  // The diff shows the files of the pull request, which are also the first changes of a merge.
  const written = listOwnChanges(state).flatMap(({ files, tests }) => [...files, ...tests]);
  return [...[...written, ...planned].map(({ path }) => path), ...(canRead ? [] : (review?.paths ?? []))];
}
