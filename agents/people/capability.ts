import { AwaitedPermissions } from '../../roles/orchestrator/awaited-permissions.ts';
import type { Capability } from '../../roles/orchestrator/capability.ts';
import { PeopleCommands } from '../../roles/orchestrator/people.ts';
import { readsOverrides } from '../../roles/policy/override.ts';

/** Executes comment commands. `permissions.ts` asks the forge about their authors, and `command-replies.ts` replies. */
export const PEOPLE_CAPABILITY: Capability = {
  name: 'people',
  advisers: ({ options: { people = {} }, journal, tables, runtime, roster, clusterView }) => [
    new AwaitedPermissions(people, {
      tables,
      runtime,
      canAsk: (repository) => clusterView.canAskForge(repository),
      hasOverrideReader: (repository) =>
        roster
          .members()
          .some(({ presence: { card } }) => card.org === clusterView.org && readsOverrides(card, repository)),
    }),
    new PeopleCommands(people, { journal, tables }),
  ],
};
