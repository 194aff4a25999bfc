import type { SearchHit } from '../../../roles/ports/code/retrieval.ts';
import type { SourceRef } from '../../../roles/ports/code/sources.ts';

export interface SearchTarget extends SourceRef {
  /** Other files are not indexed, because an index may send them to a model for embeddings. Default: all files. */
  readonly isReadable?: (path: string) => boolean;
}

export interface SearchQuery {
  readonly query: string;
  readonly limit: number;
}

/** Why a call returned nothing, for the model. */
export interface SearchRefusal {
  readonly refusal: string;
  /**
   * What the task still needs for the data. retry: the same call · correction: another call of this tool ·
   * alternative: any read. Absent if the refusal is itself the answer, as for a missing file.
   */
  readonly needs?: 'retry' | 'correction' | 'alternative';
}

export interface CodeSearch {
  /** Returns hits, best first, or a refusal that tells the agent why there are none. */
  search(
    target: SearchTarget,
    question: SearchQuery,
    signal: AbortSignal,
  ): Promise<readonly SearchHit[] | SearchRefusal>;
}
