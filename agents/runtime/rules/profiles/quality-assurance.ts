import { plural } from '#lib/plural.ts';
import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';
import type { PathKind } from '../paths.ts';

export const QUALITY_ASSURANCE: RuleProfile = {
  view: 'Quality assurance',
  weights: {
    'code-without-tests': [
      1,
      'Write tests that fail without this change: the normal case, an edge case and a failure.',
    ],
    'tests-removed': [1, 'Show that other tests cover what the removed ones covered.'],
    'test-files': [0],
    bypass: [1, 'Re-enable the check and run the suite: it must pass before the merge.'],
    failed: [1, 'Repeat the failing check once unchanged: if it passes, treat it as flaky and find out why.'],
    stopped: [0, 'Run the stopped check to completion before judging.'],
    succeeded: [0],
    'still-running': [0],
    'no-steps': [1, 'Ask for steps, expected and actual outcome, version and environment.'],
    'no-criteria': [0, 'Write a Given/When/Then scenario for the request.'],
    'open-checklist': [1, 'Verify the open items of the checklist one by one.'],
    'no-description': [0, 'Ask which behaviour is meant to change: without that, nothing can be validated.'],
    'schema-files': [0, 'Test the upgrade with data from the previous version, and the rollback.'],
    'dependency-files': [0, 'Run the whole suite, not only what changed: dependencies reach everywhere.'],
    'access-files': [0, 'Test denied access too: missing permission, expired session, another user.'],
    'ci-files': [0, 'Check that all tests still run.'],
    size: [0, 'Try the three most common user paths by hand: a change of this size has gaps in its tests.'],
    breaking: [0, 'Test with a client of the previous version.'],
    performance: [0, 'Repeat the measurement under load, before and after.'],
    revert: [0, 'Add the test that would have caught the reverted problem.'],
    unfinished: [0, 'Test only what is finished, and note the rest.'],
    'deployment-failed': [0, 'Run the smoke test against what is live now.'],
    'alert-open': [0, 'Turn the alert into a test that fails today.'],
    draft: [0],
    'direct-push': [0, 'Run the full suite on the main branch: nothing has run yet.'],
    'no-notes': [0, 'Derive an acceptance check from the commits, since the notes name nothing.'],
  },
  blindSpot: 'whether the tests would fail if the behaviour were wrong',
  judge,
};

function judge({ paths, topic }: EventSignals): Judgement {
  if (paths.length === 0) {
    return topic === 'change'
      ? { headline: 'The event does not say whether the files include tests: check that first.' }
      : {};
  }
  const count = (kind: PathKind) => paths.filter(({ kinds, change }) => kinds.has(kind) && change !== 'removed').length;
  const [code, tests] = [count('code'), count('test')];
  if (code === 0) return { headline: `There is no source file among the ${plural(paths.length, 'touched file')}.` };
  return {
    headline: `For ${plural(code, 'source file')}, there ${tests === 1 ? 'is' : 'are'} ${tests === 0 ? 'no test files' : plural(tests, 'test file')}.`,
  };
}
