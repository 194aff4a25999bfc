import * as z from 'zod';
import type { Section } from '../section.ts';

const schema = z
  .strictObject({
    rereadOn: z
      .enum(['comments', 'mentions'])
      .default('comments')
      .describe(
        'What makes the product owner read a ready issue again, besides an edit. `comments`: every comment. `mentions`: only a comment that addresses the account of mindmesh. Set it on the nodes of the product owner.',
      ),
  })
  .prefault({});

export const issuesSection = {
  name: 'issues',
  about: 'When the product owner reads an issue. Used by nodes that run generals.',
  schema,
  variables: [],
  flags: [],
} as const satisfies Section;
