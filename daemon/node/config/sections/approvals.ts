import * as z from 'zod';
import { listOrOff, RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { repositoryPattern } from '#protocols/settings/values.ts';
import { MAX_WAIVERS } from '#protocols/work/waiver.ts';
import type { Section } from '../section.ts';
import { login } from '../values.ts';

const waiver = z.strictObject({
  digest: z
    .string()
    .trim()
    .toLowerCase()
    .regex(/^[0-9a-f]{40}$/, { error: 'must be the 40 hex digits that `mindmesh apply` prints for the general' })
    .describe('Digest of the general’s file, as `mindmesh apply` prints it. Editing the file ends the waiver.'),
  repositories: listOf(repositoryPattern)
    .refine(({ length }) => length > 0 && length <= MAX_WAIVERS, { error: `must have 1 to ${MAX_WAIVERS} patterns` })
    .describe('Repositories (`owner/name` with * and **) in which the waiver applies.'),
});

const schema = z
  .strictObject({
    wanted: listOf(repositoryPattern)
      .default(['**'])
      .describe(
        'Repositories (`owner/name` with * and **) in which an issue is implemented only after a person has approved its exact text with a `/mindmesh ok` comment. In other repositories the label ready-for-dev is enough. An empty list disables approvals, except for issues that a general proposed.',
      ),
    waive: z
      .array(waiver)
      .max(MAX_WAIVERS)
      .default([])
      .describe(
        'Generals with `output: pull-request` whose briefs this node implements without an approval. Set it on the nodes of the developer general. It does not cover a brief that a person edited or denied, or whose task read issues, comments or CI logs. Merging still requires a person’s approval.',
      ),
    autoMerge: listOf(repositoryPattern)
      .default([])
      .describe(
        'Repositories (`owner/name` with * and **) in which the developer general’s pull requests are merged automatically when all checks have passed (at least one) and a person in `approvals.by` has approved the latest commit. Requires `effects.merges: on` on the node of the deployment general.',
      ),
    by: listOf(z.enum(['owner', 'member', 'collaborator']))
      .default(['owner', 'member'])
      .describe(
        'Roles whose `/mindmesh …` comments and reviews are accepted. A node with forge credentials looks up the person’s permission instead, and authorises anyone with write access. If you list only `owner`, it authorises only administrators. A command waits for that lookup. Only if no node has forge credentials, the author association in the event is used, which omits private memberships. Bots are never authorised.',
      )
      .register(RESTRICTIONS),
    always: listOrOff(login)
      .default([])
      .describe(
        'Logins that are always authorised, regardless of their permission on the forge. Use this for private members when no node can query GitHub, or for approvers without write access. Write a Gitea account as `HOST/LOGIN`, and a login such as `none` or `off` as `@none`.',
      ),
    never: listOf(login)
      .default([])
      .describe(
        'Logins whose comments are always ignored, regardless of their role in the repository. List the accounts whose credentials the mesh holds. This node’s own forge account is ignored automatically.',
      ),
  })
  .prefault({});

export const approvalsSection = {
  name: 'approvals',
  about:
    'When a person must approve before an agent continues, and who may approve. Used by orchestrators and by nodes that run generals. The restrictions of an orchestrator hold on every node (docs/operations.md). `mindmesh approvals ls` lists pending approvals.',
  schema,
  variables: [],
  flags: [],
} as const satisfies Section;
