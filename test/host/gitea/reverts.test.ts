import { after } from 'node:test';
import { revertsSuite } from '../../contract/forge/reverts.suite.ts';
import { startGiteaLab } from '../../support/gitea/lab.ts';
import { waitFor } from '../../support/wait-for.ts';

const lab = await startGiteaLab();
after(() => lab.stop());

revertsSuite(lab, {
  methods: ['merge', 'squash', 'rebase', 'rebase-merge', 'fast-forward-only'],
  deleteBranch: (branch) => lab.as('alice').request(`DELETE /repos/{owner}/{repo}/branches/${branch}`),
  forbidBranches: async () => {
    const path = '/repos/{owner}/{repo}/branch_protections';
    await lab.as('alice').request(`POST ${path}`, { rule_name: 'revert/*', enable_push: false });
    return () => lab.as('alice').request(`DELETE ${path}/{name}`, { name: 'revert/*' });
  },
  updateBranch: (number) =>
    waitFor('the update', () => lab.as('alice').request(`POST /repos/{owner}/{repo}/pulls/${number}/update`), 30_000),
});
