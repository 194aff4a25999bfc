import { CommentSchema } from '../../shared/effects/comment.ts';
import type { LineCommentRoutes } from '../../shared/effects/remark-note.ts';
import { type RestApi, toPullParameters } from '../../shared/rest.ts';

const LIST = 'GET /repos/{owner}/{repo}/pulls/{pull_number}/comments';

/** https://docs.github.com/rest/pulls/comments#update-a-review-comment-for-a-pull-request */
export function createLineCommentRoutes(api: RestApi): LineCommentRoutes {
  return {
    list: async (pull, signal) =>
      (await api.fetchAll({ route: LIST, parameters: toPullParameters(pull), schema: CommentSchema }, signal)).items,
    update: 'PATCH /repos/{owner}/{repo}/pulls/comments/{comment_id}',
  };
}
