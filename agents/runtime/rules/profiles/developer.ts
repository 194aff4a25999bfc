import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';
import { formatList } from '../signal.ts';

export const DEVELOPER: RuleProfile = {
  view: 'Development',
  weights: {
    'no-description': [1, 'Do not start yet: ask what should be built.'],
    'no-criteria': [0, 'Turn the request into a failing test and show it to the author.'],
    'no-steps': [0, 'Ask for the steps before you look for the cause.'],
    'open-checklist': [0, 'Work through the open items.'],
    'changes-requested': [0, 'Answer each request with a commit or a reason.'],
    'code-without-tests': [1, 'Add a test that fails without this change.'],
    'tests-removed': [0, 'Restore the coverage of the removed tests.'],
    unfinished: [0, 'Finish the TODO items, one commit each.'],
    bypass: [0, 'Fix what the check found instead of skipping it.'],
    failed: [1, 'Reproduce the failing check locally, capture it in a test, then fix it.'],
    'dependency-files': [0, 'Install from a clean checkout and run everything.'],
    'manifest-without-lock': [1, 'Update the lockfile and commit it with the manifest.'],
    'lock-without-manifest': [0, 'Regenerate the lockfile from its manifest.'],
    'schema-files': [0, 'Write the migration and its rollback before the code that needs it.'],
    breaking: [0, 'Keep the old version working alongside the new one for one release.'],
    performance: [0, 'Benchmark before you change anything, and add the benchmark as a regression test.'],
    size: [-1, 'Split the work into commits that each leave the main branch working.'],
    'vague-messages': [0, 'Rewrite the messages before asking for a review.'],
    'no-reviewers': [0, 'Ask somebody to review it.'],
    'alert-open': [-1, 'Find the smallest change that stops the damage, then the cause.'],
    'deployment-failed': [-1, 'Reproduce the deployment on a branch.'],
    draft: [0],
    labels: [-1],
  },
  blindSpot: 'the code that has to be changed',
  judge,
};

function judge({ event, paths, topic, has }: EventSignals): Judgement {
  const { issue } = event.data;
  if (topic === 'issue' && issue !== undefined) {
    const ready = issue.labels.includes('ready-for-dev') && !has('no-description');
    const branch = `${has('no-steps') || issue.labels.includes('bug') ? 'bugfix' : 'feature'}/${issue.number}`;
    return {
      headline: ready
        ? `Work can start on the branch ${branch}.`
        : 'Work cannot start yet: the issue is not labelled ready-for-dev.',
      ...(ready && { recommendations: [`Start on ${branch} with a failing test for the first acceptance criterion.`] }),
    };
  }
  const code = paths.filter(({ kinds }) => kinds.has('code')).map(({ path }) => path);
  if (code.length > 0) return { headline: `The next step is in ${formatList(code, 3)}.` };
  return topic === 'change' ? { headline: 'The findings list the work that remains before the merge.' } : {};
}
