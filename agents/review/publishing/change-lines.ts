// A fix must apply byte for byte, so these functions read past the gate. They return no text of a file.
import type { CommitRange, IssueRef } from '#roles/ports/forge/forge.ts';
import { findCommentableLines } from '#roles/text/diff/lines.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import { bypassGate } from '../../context/gate/gate-forge.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { createFileReader } from '../../repository/file-reader.ts';
import type { Remark } from '../remarks/remarks.ts';
import { mapRemarkLine } from '../remarks/repeats.ts';
import { type SuggestionSource, validateSuggestion } from './suggestion.ts';

interface LineParts {
  readonly forge: SealedForge;
  readonly signal: AbortSignal;
}

export type FollowRemark = (
  head: string,
  remark: Parameters<typeof mapRemarkLine>[1],
) => ReturnType<typeof mapRemarkLine>;

/** Returns a function that finds the line of a remark at another commit. */
export function createRemarkFollower(repository: string, { forge, signal }: LineParts): FollowRemark {
  const read = createFileReader({ forge: bypassGate(forge), repository, signal });
  return (head, remark) => mapRemarkLine(head, remark, read);
}

export type ChangeLines = Awaited<ReturnType<typeof loadChangeLines>>;

/** Places remarks in the diff of a pull request. If the forge refuses the diff, no remark is in it. */
export async function loadChangeLines(
  change: IssueRef & { readonly commits: CommitRange },
  { forge: sealed, syntax, redact, signal }: LineParts & Pick<SuggestionSource, 'syntax' | 'redact'>,
) {
  const forge = bypassGate(sealed);
  const { head } = change.commits;
  const files = (await unlessRefused(forge.changedFiles(change, signal), signal))?.items ?? [];
  const patches = new Map(files.map(({ path, patch = '' }) => [path, patch]));
  const read = createFileReader({ forge, repository: change.repository, signal });
  return {
    hasFile: (path: string) => patches.has(path),
    /** GitHub rejects comments on lines outside the diff. */
    findCommentLine: async ({ path = '', line, head: reviewed }: Remark) => {
      const patch = patches.get(path);
      if (line === undefined || patch === undefined) return undefined;
      const mapping = await mapRemarkLine(head, { path, line, head: reviewed }, read);
      return mapping?.isSame === true && findCommentableLines(patch).has(mapping.from) ? mapping.from : undefined;
    },
    validateFix: (remark: Remark) => validateSuggestion(remark, { head, files, read, syntax, redact }),
  };
}
