import { testFaults } from './table.ts';

const budgetFor = (general: string) => (config: { model?: object }) => {
  config.model = { ...config.model, budgets: { generals: { [general]: { tokens: 1_000_000 } } } };
};

testFaults('faults of settings', [
  {
    title: 'a budget for a misspelt general',
    seenOn: 'orchestrator',
    problem: /developper limits nothing/,
    fix: /Did you mean developer-general\?/,
    cause: (org) => org.reconfigure('general', budgetFor('developper')),
    mend: (org) => org.reconfigure('general', budgetFor('developer')),
  },
]);
