import { mergeDigIn } from 'node-diff3';

export interface MergeResult {
  readonly text: string;
  readonly isConflict: boolean;
}

/** Three-way merge by lines. Conflicting lines stay in the result, between markers like git's. */
export function mergeTexts({ own, before, now }: { own: string; before: string; now: string }): MergeResult {
  const label = { a: 'yours', b: 'template now' };
  const { result, conflict } = mergeDigIn(own.split('\n'), before.split('\n'), now.split('\n'), { label });
  return { text: result.join('\n'), isConflict: conflict };
}
