import * as z from 'zod';
import { MAX_LISTED_REPOSITORIES } from '#roles/ports/forge/platform.ts';

/** How to read a list of repositories. */
export const REPOSITORY_LIST = {
  schema: z
    .object({ full_name: z.string(), archived: z.boolean().default(false) })
    .transform(({ full_name: name, archived }) => ({ name, isArchived: archived })),
  limit: MAX_LISTED_REPOSITORIES,
};
