import * as z from 'zod';
import type { Section } from '../section.ts';

/** One setting per permission of a token or App. All are off by default. */
function permissionSwitch(what: string) {
  return z.enum(['off', 'on']).default('off').describe(`${what} Requires credentials for a forge.`);
}

const schema = z
  .strictObject({
    comments: permissionSwitch(
      '`on` posts the findings of each general of this node as one comment on the issue or pull request, before its task is done, and reacts to commands in comments.',
    ),
    reviews: z
      .enum(['off', 'on', 'verdicts'])
      .default('off')
      .describe(
        '`on` lets generals review pull requests with inline comments, but without a verdict. With `verdicts`, they also request changes when a model is confident about a serious problem. They never approve. Requires github.token, github.app or gitea.token.',
      ),
    labels: permissionSwitch('`on` lets generals add and remove labels on issues and pull requests.'),
    issues: permissionSwitch(
      '`on` lets the product owner propose splitting a large issue and open the sub-issues of an approved plan, lets the triage general open issues for alerts (`alerts.issues`), and lets generals with the output `issue` or `pull-request` keep an issue.',
    ),
    checks: permissionSwitch(
      '`on` publishes the `mindmesh` check, which branch protection can require, and the checks of individual generals. They are check runs with github.app, and commit statuses with a token, because only GitHub Apps can write check runs. A node without generals writes only a pending check while those are down.',
    ),
    pullRequests: permissionSwitch(
      '`on` lets generals create branches with commits, open pull requests from them, and mark drafts as ready for review.',
    ),
    merges: permissionSwitch('`on` lets generals merge pull requests, but only at the commit that was approved.'),
    offline: z
      .enum(['off', 'findings', 'all'])
      .default('findings')
      .describe(
        'What the fixed rules publish, without a model or beside its review. The product owner asks its questions regardless of this setting. off: nothing. findings: only problems in changed lines, such as a leaked secret or a workflow that runs untrusted code. all: also everything that the rules observe about the event.',
      ),
  })
  .prefault({});

/** Returns the names of the enabled settings that write to a forge. */
export function listEnabledWrites({ offline: _, ...switches }: z.infer<typeof schema>): string[] {
  return Object.entries(switches).flatMap(([name, state]) => (state === 'off' ? [] : [name]));
}

export const effectsSection = {
  name: 'effects',
  about:
    'What the generals of this node write outside the mesh. Each effect happens once, even after a crash; docs/delivery.md explains how.',
  schema,
  variables: [],
  flags: [],
} as const satisfies Section;
