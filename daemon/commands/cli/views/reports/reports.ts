import type { LocalReviewView } from '#protocols/api/review.ts';
import { toCodeQuality } from './code-quality.ts';
import { toRdjson } from './rdjson.ts';
import { toSarif } from './sarif.ts';

const REPORTS: ReadonlyMap<string | undefined, (view: LocalReviewView) => object> = new Map([
  ['sarif', toSarif],
  ['rdjson', toRdjson],
  ['codequality', toCodeQuality],
]);

/** Returns the JSON that another tool reads, or undefined if the format is not that of a tool. */
export function toReport(view: LocalReviewView, format: string | undefined): object | undefined {
  return REPORTS.get(format)?.(view);
}
