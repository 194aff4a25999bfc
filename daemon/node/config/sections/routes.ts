import * as z from 'zod';
import { UNROUTED_GENERAL } from '#protocols/generals.ts';
import { generalNameSchema, RouteSchema } from '#protocols/settings/route-schema.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { duration } from '#protocols/settings/values.ts';
import { REVIEWER_MODES } from '#protocols/work/review-team.ts';
import type { Section } from '../section.ts';
import { asText } from '../values.ts';

export const routesSection = {
  name: 'routes',
  about:
    'Which generals get which events: custom rules, in addition to the built-in ones. An event must meet every condition in `match`, and a list matches if any item does. An empty `match` matches every event. `mindmesh routes` lists all, `mindmesh routes test` tests them. Used by orchestrators. One without routes inherits those of another (docs/operations.md).',
  schema: listOf(RouteSchema).default([]),
  variables: [],
  flags: [],
} as const satisfies Section;

const routingSchema = z
  .strictObject({
    defaults: z
      .boolean()
      .default(true)
      .describe('Whether the built-in routes apply. With `false`, only your own `routes` apply.'),
    unrouted: generalNameSchema
      .prefault(UNROUTED_GENERAL)
      .describe('General that gets the events that no route matches. Its instances take turns.'),
    reviewers: z
      .enum(REVIEWER_MODES)
      .optional()
      .describe(
        'Who reads a pull request. `one`: the code reviewer, joined by specialists on a signal or on request. `all`: all five reviewers. Default: `all` on a node, `one` in `mindmesh review`.',
      ),
    nearFirst: z
      .boolean()
      .default(false)
      .describe(
        "Prefer nodes in the orchestrator's region (`node.region`), and use other regions only while those nodes are full or offline. By default, `load_balanced` prefers the local region only among equally loaded nodes.",
      ),
    deadline: duration('24h').describe('How long a task is retried before it becomes a dead letter.'),
    waitingDeadline: duration('7d').describe(
      'How long a task waits for a node that runs its general before it becomes a dead letter.',
    ),
  })
  .prefault({});

export const routingSection = {
  name: 'routing',
  about:
    'Deadlines and defaults of routing. Used by orchestrators, which inherit the keys that they do not set (docs/operations.md).',
  schema: routingSchema,
  variables: [],
  flags: [
    {
      name: 'unrouted',
      key: 'routing.unrouted',
      parse: asText,
      value: 'GENERAL',
      help: 'general for events that no route matches',
    },
  ],
} as const satisfies Section;
