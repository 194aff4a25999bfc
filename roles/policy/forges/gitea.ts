import type { ForgeTable } from './forge-table.ts';
import { GITHUB } from './github.ts';

/** Also Forgejo. The aggregator gives its events GitHub's names: https://docs.gitea.com/usage/webhooks has its own. */
export const GITEA: ForgeTable = {
  source: 'gitea',
  name: 'Gitea',
  publicUrl: 'https://gitea.com',
  typePrefix: 'com.gitea.',
  openedType: 'com.gitea.pull_request.opened',
  meanings: GITHUB.meanings,
  routes: {
    all: ['com.gitea.*'],
    issueHousekeeping: ['assigned', 'unassigned', 'demilestoned', 'deleted'].map(
      (action) => `com.gitea.issues.${action}`,
    ),
    pipelines: ['com.gitea.status'],
    singleChecks: [],
    deploymentStatuses: [],
    accessWidened: [],
    redundantAlerts: [],
  },
};
