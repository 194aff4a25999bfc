import * as z from 'zod';
import type { ForgeCommit } from '#roles/ports/forge/forge.ts';

/**
 * https://docs.github.com/rest/commits/commits; the author is the account if there is one, otherwise the name in the
 * commit.
 */
export const CommitSchema = z
  .object({
    sha: z.string(),
    commit: z.object({ message: z.string(), author: z.object({ name: z.string().nullish() }).nullish() }),
    author: z.object({ login: z.string().optional() }).nullish(),
  })
  .transform(
    ({ sha, commit, author }): ForgeCommit => ({
      sha,
      message: commit.message.trimEnd(),
      author: author?.login ?? commit.author?.name ?? '',
    }),
  );
