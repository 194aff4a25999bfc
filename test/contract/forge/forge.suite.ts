import { describe } from 'node:test';
import type { ForgeLab } from '../../support/forge-lab.ts';
import { activitySuite } from './activity.suite.ts';
import { branchesSuite } from './branches.suite.ts';
import { codeSuite } from './code.suite.ts';
import { filesSuite } from './files.suite.ts';
import { issuesSuite } from './issues.suite.ts';
import { overridesSuite } from './overrides.suite.ts';
import { proposalsSuite } from './proposals.suite.ts';
import { readsSuite } from './reads.suite.ts';
import { reconciliationSuite } from './reconciliation.suite.ts';
import { reviewsSuite } from './reviews.suite.ts';

/** What roles rely on at every forge. @param withProposals whole tasks, which take a minute or more */
export function forgeSuite(name: string, lab: ForgeLab, { withProposals = true } = {}): void {
  describe(`${name} / branches and pull requests`, () => branchesSuite(lab));
  describe(`${name} / reads`, () => readsSuite(lab));
  describe(`${name} / files`, () => filesSuite(lab));
  describe(`${name} / issues and checks`, () => issuesSuite(lab));
  describe(`${name} / reviews and threads`, () => reviewsSuite(lab));
  describe(`${name} / overrides`, () => overridesSuite(lab));
  describe(`${name} / reconciliation`, () => reconciliationSuite(lab));
  if (withProposals) describe(`${name} / proposals`, () => proposalsSuite(lab));
  describe(`${name} / activity`, () => activitySuite(lab));
  // Last, because it excludes files on the default branch.
  describe(`${name} / code for investigations`, () => codeSuite(lab));
}
