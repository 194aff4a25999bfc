import type { Finding } from '#protocols/work/result.ts';
import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';
import type { SignalId } from '../signal.ts';

export const PRODUCT_OWNER: RuleProfile = {
  view: 'Product',
  weights: {
    damage: [-1, 'Notify affected users of what is known and when they will hear more.'],
    'no-description': [1, 'Ask the author who needs this and why.'],
    'short-description': [0, 'Ask for an example of how it would be used.'],
    'vague-title': [0, 'Rephrase the title as the outcome a user sees.'],
    'no-criteria': [0, 'Write acceptance criteria in Given/When/Then form, and have the author confirm them.'],
    'no-steps': [0, 'Ask for steps to reproduce, and for the expected and actual results.'],
    questions: [0, 'Answer the open questions before anybody builds it.'],
    'open-checklist': [0, 'Decide which open items are in scope.'],
    breaking: [0, 'Decide who must be notified, and whether the benefit is worth the break.'],
    'no-link': [1, 'Name the need this serves.'],
    labels: [-1],
    'no-labels': [0],
    outsider: [-1, 'Thank the newcomer, and say what happens next.'],
    urgent: [0, 'Ask what happens if it waits for a week.'],
    size: [-1, 'Reduce the scope: what is the smallest part that is useful on its own?'],
    'closed-unmerged': [0],
    merged: [0],
    'no-notes': [0, 'Add release notes that describe what changed for users.'],
    'alert-open': [-1, 'Notify affected users of what is known and when they will hear more.'],
    'deployment-failed': [-1, 'Notify stakeholders that the release is delayed.'],
  },
  blindSpot: 'what the author means',
  judge,
};

/** Gaps that keep a developer from starting, each with the question that closes it. */
const QUESTIONS: readonly (readonly [SignalId, string])[] = [
  ['no-description', 'Question: what should be different afterwards, and for whom?'],
  ['no-steps', 'Question: what exactly did you do, what did you expect, and what happened?'],
  ['no-criteria', 'Question: how will you see that it is done?'],
];

function judge({ has, topic, event }: EventSignals): Judgement {
  if (topic !== 'issue' && topic !== 'change') return {};
  const questions = QUESTIONS.filter(([id]) => has(id)).slice(0, topic === 'issue' ? 3 : 1);
  const isReady = event.data.issue?.labels.includes('ready-for-dev') === true || questions.length === 0;
  const state = isReady ? 'ready-for-dev' : 'needs-clarification';
  const findings = questions.map(
    ([, title]): Finding => ({ severity: 'medium', title, detail: 'The text does not say.', where: 'description' }),
  );
  return {
    ...((topic === 'issue' || !isReady) && { headline: `State: ${state}.` }),
    findings: isReady ? [] : findings,
    recommendations: topic === 'issue' ? [`Set the label ${state}.`] : [],
  };
}
