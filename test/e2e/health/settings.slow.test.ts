import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Org } from './org.ts';
import { testFaults } from './table.ts';

const budgetFor = (general: string) => (config: { model?: object }) => {
  config.model = { ...config.model, budgets: { generals: { [general]: { tokens: 1_000_000 } } } };
};

function exclude({ mesh }: Org, repository: string): Promise<void> {
  const globex = { keys: ['A'.repeat(43)], share: [{ repositories: ['acme/*', `!${repository}`] }] };
  return writeFile(join(mesh.node('general').dir, 'orgs.yaml'), JSON.stringify({ orgs: { globex } }));
}

testFaults('faults of settings', [
  {
    title: 'a budget for a misspelt general',
    seenOn: 'orchestrator',
    problem: /developper has no effect/,
    fix: /Did you mean developer-general\?/,
    cause: (org) => org.reconfigure('general', budgetFor('developper')),
    mend: (org) => org.reconfigure('general', budgetFor('developer')),
  },
  {
    title: 'an exclusion without its owner',
    seenOn: 'orchestrator',
    problem: /excludes no repository/,
    fix: /Fix the file/,
    cause: (org) => exclude(org, 'payroll'),
    mend: (org) => exclude(org, 'acme/payroll'),
  },
]);
