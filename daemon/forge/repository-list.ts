import * as z from 'zod';
import { MAX_LISTED_REPOSITORIES } from '../../roles/ports/forge/platform.ts';

/** How to read the names in a list of repositories. */
export const REPOSITORY_LIST = {
  schema: z.object({ full_name: z.string() }).transform(({ full_name: name }) => name),
  limit: MAX_LISTED_REPOSITORIES,
};
