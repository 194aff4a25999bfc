import { openGitHubLab } from './github-lab.ts';
import { revertsSuite } from './reverts.suite.ts';

const lab = await openGitHubLab();

revertsSuite(lab, {
  methods: ['merge', 'squash', 'rebase'],
  deleteBranch: (branch) => lab.as('alice').request(`DELETE /repos/{owner}/{repo}/git/refs/heads/${branch}`),
  forbidBranches: async () => {
    const bare = await lab.bare();
    bare.areCreationsRestricted = true;
    return () => {
      bare.areCreationsRestricted = false;
    };
  },
});
