import type { Capability } from '#roles/orchestrator/capability.ts';
import { hasForgeAccess } from '#roles/policy/forge-access.ts';
import { AwaitedPermissions } from './awaited-permissions.ts';
import { PeopleCommands } from './commands.ts';
import { COUNTED_STARTS } from './triggers/hourly-starts.ts';
import { MESH_WORK } from './triggers/mesh-work.ts';
import { Triggers } from './triggers/triggers.ts';

/** Executes comment commands. `permissions.ts` asks the forge about their authors, and `command-replies.ts` replies. */
export const PEOPLE_CAPABILITY: Capability = {
  name: 'people',
  projections: [COUNTED_STARTS, MESH_WORK],
  advisers: ({ options: { people = {} }, journal, tables, runtime, roster, clusterView }) => [
    new AwaitedPermissions(people, {
      tables,
      runtime,
      canAsk: (repository) => clusterView.canAskForge(repository),
      hasOverrideReader: (repository) =>
        roster
          .members()
          .some(({ presence: { card } }) => card.org === clusterView.org && hasForgeAccess(card, repository)),
    }),
    new PeopleCommands(people, { journal, tables }),
    new Triggers(people, { tables, runtime }),
  ],
};
