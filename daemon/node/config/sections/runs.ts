import * as z from 'zod';
import { listOf } from '#protocols/settings/type-hints.ts';
import { repositoryPattern } from '#protocols/settings/values.ts';
import { RUN_SOURCES } from '#protocols/work/run.ts';
import type { Section } from '../section.ts';

const RuleSchema = z.strictObject({
  repository: repositoryPattern.describe('`owner/name`, with * and **.'),
  from: listOf(z.enum(RUN_SOURCES))
    .default(['issues'])
    .describe(
      'What starts a run. issues: a code run implements each issue that is ready for the developer general, and addresses the reviews of its pull request. merges: a docs run updates the documentation after each merged pull request.',
    ),
  githubUser: z
    .string()
    .regex(/^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$/, 'is not a GitHub login')
    .describe(
      'Login of the commit author. Without a GitHub App, the Secret github-pat-LOGIN or github-ssh-LOGIN gives access to the repository.',
    ),
  signIn: z
    .enum(['token', 'key'])
    .default('token')
    .describe(
      'How the agent authenticates to the repository. token: over HTTPS, with the Secret github-pat-LOGIN or an App token. key: over SSH, with the Secret github-ssh-LOGIN.',
    ),
  model: z.string().min(1).optional().describe('Model of the agents. Default: `jobs.model`.'),
});

export const runsSection = {
  name: 'runs',
  about:
    'Repositories in which generals delegate their work to coding agents (docs/runs.md). Used by nodes that run generals. Default: none.',
  schema: listOf(RuleSchema).default([]).describe('Rules for repositories; the first match wins.'),
  variables: [],
  flags: [],
} as const satisfies Section;
