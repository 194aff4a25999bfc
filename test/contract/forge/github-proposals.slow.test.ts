// Needs its own process: the lab has a top-level hook.
import { describe } from 'node:test';
import { openGitHubLab } from './github-lab.ts';
import { proposalsSuite } from './proposals.suite.ts';

const lab = await openGitHubLab();

describe('GitHub / proposals', () => proposalsSuite(lab));
