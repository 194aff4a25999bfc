import type { Hit } from '../../ports/retrieval.ts';
import type { SourceOf } from '../../ports/sources.ts';

export interface Searched extends SourceOf {
  /** Other files are not indexed, because an index may send them to a model for embeddings. Default: all files. */
  readonly isReadable?: (path: string) => boolean;
}

export interface Question {
  readonly query: string;
  readonly limit: number;
}

/** Why a call returned nothing, for the model. */
export interface Refusal {
  readonly refusal: string;
}

export interface CodeSearch {
  /** Returns hits, best first, or a refusal that tells the agent why there are none. */
  search(of: Searched, question: Question, signal: AbortSignal): Promise<readonly Hit[] | Refusal>;
}
