import { testFaults } from './table.ts';

const SHORT = '2s';

testFaults(
  'faults of the retention',
  [
    {
      title: 'retention that waits for an absent node',
      seenOn: 'aggregator',
      problem: /retention is blocked, so the store keeps growing: old records have not reached general/,
      fix: /Start general/,
      cause: async (org) => {
        await org.stop('general');
        // A start writes a record, which the general lacks.
        await org.stop('orchestrator');
        org.mesh.start('orchestrator');
      },
      mend: async (org) => {
        org.mesh.start('general');
        await org.mesh.waitUntilReady();
      },
    },
  ],
  { overrides: { node: { retention: SHORT }, routing: { deadline: SHORT, waitingDeadline: SHORT } } },
);
