import type { SearchHit } from '#roles/ports/code/retrieval.ts';
import type { SourceRef } from '#roles/ports/code/sources.ts';
import type { ToolRefusal } from './tool-refusal.ts';

export interface SearchTarget extends SourceRef {
  /** Other files are not indexed, because an index may send them to a model for embeddings. */
  readonly isReadable: (path: string) => boolean;
}

export interface SearchQuery {
  readonly query: string;
  readonly limit: number;
}

export interface CodeSearch {
  /** Returns hits, best first, or a refusal that tells the agent why there are none. */
  search(target: SearchTarget, question: SearchQuery, signal: AbortSignal): Promise<readonly SearchHit[] | ToolRefusal>;
}
