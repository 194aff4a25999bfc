import { quote } from '../../../context/prompts/subject.ts';
import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';

export const DOCUMENTATION: RuleProfile = {
  view: 'Documentation',
  weights: {
    'docs-files': [0],
    'schema-files': [0, 'Update the reference of the changed interface in the same change.'],
    'dependency-files': [0, 'Check whether the required versions in the installation guide are still correct.'],
    'infra-files': [-1, 'Check the operating guide against the changed infrastructure.'],
    'ci-files': [-1, 'Check whether the contributing guide still describes the pipeline.'],
    breaking: [1, 'Write upgrade notes: what breaks, for whom, and what to use instead.'],
    'no-description': [1, 'Write the description first: it becomes the history of the project.'],
    'short-description': [0, 'Add the reason: a later reader sees what changed, but not why.'],
    'vague-title': [1, 'Use the title that you want in the changelog.'],
    'vague-messages': [0, 'Write messages that can be quoted in release notes.'],
    'no-link': [1, 'Link the issue, so that the history can be followed.'],
    questions: [0, 'Answer the question where it was asked, then add the answer to the guide.'],
    'no-steps': [0, 'Offer an issue template that asks for what is missing.'],
    'no-notes': [1, 'Write the notes: what is new, what breaks, what to do.'],
    merged: [1, 'Add the changelog entry for what was merged.'],
    revert: [0, 'Remove the reverted change from the changelog.'],
    'access-files': [-1, 'Check whether the documented permissions are still correct.'],
    'deployment-failed': [-1, 'Note the failure and its cause in the runbook.'],
    'alert-open': [-1, 'Check that a runbook exists for this alert.'],
    'code-without-tests': [-1],
    performance: [0],
  },
  blindSpot: 'whether the text of the documentation agrees with what the code now does',
  judge,
};

function judge({ paths, topic, event }: EventSignals): Judgement {
  const docs = paths.filter(({ kinds }) => kinds.has('docs')).length;
  const code = paths.filter(({ kinds }) => kinds.has('code') || kinds.has('schema')).length;
  if (docs === 0 && code > 0) {
    return {
      headline: 'Code changed, but no documentation did.',
      recommendations: ['State whether the change is visible to users, and update the relevant documentation.'],
    };
  }
  const title = event.data.pullRequest?.title;
  if (topic === 'change' && title !== undefined) {
    return { recommendations: [`Decide whether ${quote(title)} belongs in the changelog, and for which readers.`] };
  }
  return docs > 0 ? { headline: 'The change includes documentation.' } : {};
}
