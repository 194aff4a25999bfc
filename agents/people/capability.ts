import type { Capability } from '#roles/orchestrator/capability.ts';
import { PEOPLE_DECISIONS } from './audit/table.ts';
import { AwaitedPermissions } from './awaited-permissions.ts';
import { PeopleCommands } from './commands.ts';
import { COUNTED_STARTS } from './triggers/hourly-starts.ts';
import { MESH_WORK } from './triggers/mesh-work.ts';
import { Triggers } from './triggers/triggers.ts';

/** Executes comment commands. `permissions.ts` asks the forge about their authors, and `command-replies.ts` replies. */
export const PEOPLE_CAPABILITY: Capability = {
  name: 'people',
  projections: [COUNTED_STARTS, MESH_WORK, PEOPLE_DECISIONS],
  advisers: ({ options: { people = {} }, journal, tables, runtime, clusterView }) => [
    new AwaitedPermissions(people, {
      journal,
      tables,
      runtime,
      canAsk: (repository) => clusterView.canAskForge(repository),
      listAskers: (repository) => clusterView.listForgeAskers(repository),
    }),
    new PeopleCommands(people, { journal, tables }),
    new Triggers(people, { tables, runtime }),
  ],
};
