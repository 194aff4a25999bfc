import * as z from 'zod';
import type { Section } from '../section.ts';

/** A switch for each permission of a token or App; all are off by default. */
function permissionSwitch(what: string) {
  return z.enum(['off', 'on']).default('off').describe(`${what} Requires credentials for a forge.`);
}

const schema = z
  .strictObject({
    comments: permissionSwitch(
      'on posts the findings of each general of this node as one comment on the issue or pull request, before its task is done, and reacts to commands in comments.',
    ),
    reviews: z
      .enum(['off', 'on', 'verdicts'])
      .default('off')
      .describe(
        'on lets generals review pull requests with comments on lines, but without a verdict. With verdicts, they request changes when a model is sure of a serious problem; they never approve. Requires github.token or github.app.',
      ),
    labels: permissionSwitch('on lets generals add and remove labels on issues and pull requests.'),
    issues: permissionSwitch(
      'on lets the product owner propose to split a large issue, and open the sub-issues of a plan that a person has approved; and the triage general open those of `alerts.issues`.',
    ),
    checks: permissionSwitch(
      'on writes the check mindmesh, which branch protection can require, and the checks of single generals: as check runs with github.app, as commit statuses with a token, because GitHub lets only Apps write check runs.',
    ),
    pullRequests: permissionSwitch(
      'on lets generals create branches with commits, open pull requests from them, and mark drafts as ready for review.',
    ),
    merges: permissionSwitch('on lets generals merge pull requests, but only at the commit that was approved.'),
    offline: z
      .enum(['off', 'findings', 'all'])
      .default('findings')
      .describe(
        'What offline-rules publish when no model is available. findings: only facts about changed lines, like a secret or a workflow that runs untrusted code, and nothing if there are none. all: everything that the rules observe about the event. The product owner asks its questions either way.',
      ),
  })
  .prefault({});

/** Returns the names of the enabled switches that write to GitHub. */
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
