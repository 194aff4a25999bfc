import { testFaults } from './table.ts';

testFaults('faults of keys and webhooks', [
  {
    title: 'generals that may write nothing',
    seenOn: 'orchestrator',
    problem: /every effect is off/,
    fix: /effects\.comments: on/,
    cause: (org) => org.reconfigure('general', (config) => (config.effects = {})),
    mend: (org) => org.reconfigure('general', (config) => (config.effects = { comments: 'on' })),
  },
]);
