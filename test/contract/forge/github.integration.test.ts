import { forgeSuite } from './forge.suite.ts';
import { openGitHubLab } from './github-lab.ts';

forgeSuite('GitHub', await openGitHubLab(), { withProposals: false });
