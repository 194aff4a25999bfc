import type { LineCommentRoutes } from '../../shared/effects/remark-note.ts';
import type { RestApi } from '../../shared/rest.ts';
import { REPOSITORY_PATH } from '../pulls.ts';
import { listThreads } from '../reviews.ts';

/** Gitea edits an inline comment like the comment of an issue. */
export function createLineCommentRoutes(api: RestApi): LineCommentRoutes {
  return {
    list: async (pull, signal) => (await listThreads(api, pull, signal)).items.map(({ root }) => root),
    update: `PATCH ${REPOSITORY_PATH}/issues/comments/{comment_id}`,
  };
}
