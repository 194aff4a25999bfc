import type { ChangeVerdict } from '#protocols/work/change-verdict.ts';
import type { CodeRead } from '#protocols/work/code-read.ts';

const MAX_COMPARED_RANGES = 5;

export function listCompared(reads: readonly CodeRead[]): ChangeVerdict['compared'] {
  const ranges = reads.flatMap(({ kind, repository, from, to }) =>
    kind === 'changes' && from ? { repository, from, to } : [],
  );
  const distinct = [...new Map(ranges.map((range) => [JSON.stringify(range), range])).values()];
  return distinct.length === 0 ? undefined : distinct.slice(-MAX_COMPARED_RANGES);
}

/** Returns the lines with which a follow-up finds the code that a diagnosis has read. */
export function formatCompared(change: ChangeVerdict | undefined): string[] {
  return (change?.compared ?? []).map(
    ({ repository, from, to }) => `Compared with code_changes: ${repository} from ${from} to ${to}.`,
  );
}
