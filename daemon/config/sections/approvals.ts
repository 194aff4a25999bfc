import * as z from 'zod';
import { listOf } from '../../../protocols/settings/type-hints.ts';
import type { Section } from '../section.ts';
import { login, repositoryPattern } from '../values.ts';

const schema = z
  .strictObject({
    wanted: listOf(repositoryPattern)
      .default(['**'])
      .describe(
        'Repositories, `owner/name` with * and **, where an issue is developed only after somebody has approved its exact text. Elsewhere the label ready-for-dev is enough; an empty list requires approval nowhere.',
      ),
    autoMerge: listOf(repositoryPattern)
      .default([])
      .describe(
        'Repositories, `owner/name` with * and **, where pull requests opened by a developer of the mesh are merged automatically: once all checks have passed (at least one) and somebody in `approvals.by` has approved the newest commit. Requires `effects.merges: on` where the deployment general runs.',
      ),
    by: listOf(z.enum(['owner', 'member', 'collaborator']))
      .default(['owner', 'member'])
      .describe(
        'Roles whose `/mindmesh …` comments and reviews are accepted. A node with credentials asks the forge: anyone with write access is authorised, or only administrators if just `owner` is listed. If it cannot be queried, the author association in the event is used, which omits private memberships. Bots are never authorised.',
      ),
    always: listOf(login)
      .default([])
      .describe(
        'Logins that are always authorised, whatever GitHub reports: members with private membership where no node can ask GitHub, or people who approve without write access. An account at Gitea is `HOST/LOGIN`.',
      ),
    never: listOf(login)
      .default([])
      .describe(
        'Logins whose comments are always ignored, whatever their role in the repository: accounts whose keys the mesh holds. The account of this node’s credentials for a forge need not be listed.',
      ),
  })
  .prefault({});

export const approvalsSection = {
  name: 'approvals',
  about:
    'When a person must approve before an agent continues, and who may approve. Used by orchestrators and generals. `mindmesh approvals ls` lists what is waiting.',
  schema,
  variables: [],
  flags: [],
} as const satisfies Section;
