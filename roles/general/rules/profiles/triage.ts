import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';
import { formatList, type SignalId } from '../signal.ts';

export const TRIAGE: RuleProfile = {
  view: 'Triage',
  weights: {
    'no-labels': [1, 'Set type and area as labels.'],
    labels: [0, 'Hand it to the owner of these labels.'],
    'no-reviewers': [0, 'Assign a reviewer.'],
    'no-description': [0, 'Send it back and ask what it is for.'],
    'vague-title': [0, 'Rename it so that it can be found again.'],
    'no-steps': [0, 'Ask for the steps and mark it as waiting.'],
    'no-criteria': [-1, 'Hand it to product for refinement.'],
    questions: [0, 'Decide whether this is a question or a task, and answer or queue it.'],
    outsider: [0, 'Welcome the newcomer and name who will answer.'],
    draft: [0],
    weakness: [0, 'Hand it to security, in private.'],
    'secret-in-text': [0, 'Interrupt security now.'],
    steering: [0, 'Have a person read it before any agent acts on it.'],
    damage: [0, 'Hand it to the person on call now.'],
    defect: [0],
    'hidden-text': [0, 'Have a person read its source before any agent acts on it.'],
    urgent: [0, 'Ask the person on call to confirm the urgency.'],
    failed: [0, 'Hand it to the author of the change first, then to the maintainer of the pipeline.'],
    'deployment-failed': [0, 'Hand it to the operator of the environment.'],
    'alert-open': [0, 'Hand it to the person on call.'],
    severity: [0],
    'changes-requested': [0, 'Return it to its author.'],
    'ci-files': [-1],
    'infra-files': [-1],
    'dependency-files': [-1],
    'code-without-tests': [-1],
    bot: [0],
    'closed-unmerged': [0],
    forced: [-1],
    'no-notes': [-1],
  },
  blindSpot: 'duplicates, and who has time for it',
  judge,
};

/** The first match decides the type. */
const TYPES: readonly (readonly [SignalId, string])[] = [
  ['secret-in-text', 'vulnerability'],
  ['weakness', 'vulnerability'],
  ['alert-open', 'incident'],
  ['deployment-failed', 'incident'],
  ['damage', 'incident'],
  ['failed', 'defect'],
  ['defect', 'defect'],
  ['revert', 'defect'],
  ['questions', 'question'],
  ['no-criteria', 'request'],
];

/** Names of GitHub's default labels for some types. There is none for `noise`. */
const LABELS: Readonly<Record<string, string>> = {
  defect: 'bug',
  request: 'enhancement',
  vulnerability: 'security',
};

/** Fields of work by the signals that concern them. */
const FIELDS: readonly (readonly [string, readonly SignalId[]])[] = [
  [
    'security',
    ['secret-in-text', 'secret-files', 'weakness', 'steering', 'access-files', 'fork', 'lock-without-manifest'],
  ],
  ['deployment', ['deployment-failed', 'production', 'ci-files', 'infra-files', 'failed', 'tag-pushed', 'merged']],
  ['design', ['schema-files', 'spread', 'breaking']],
  ['testing', ['code-without-tests', 'tests-removed', 'no-steps', 'bypass']],
  ['documentation', ['docs-files', 'no-notes', 'no-description']],
  ['product', ['no-criteria', 'questions']],
];

function judge({ has, topic }: EventSignals): Judgement {
  const fallback = topic === 'change' || topic === 'push' ? 'maintenance' : topic === 'issue' ? 'request' : 'noise';
  const type = TYPES.find(([id]) => has(id))?.[1] ?? fallback;
  const fields = FIELDS.filter(([, ids]) => ids.some(has)).map(([field]) => field);
  const destinations =
    topic === 'change' ? ['review', ...fields] : fields.length > 0 ? fields : ['nobody in particular'];
  return {
    labels: [LABELS[type] ?? type],
    headline: `Type: ${type}; destination: ${formatList(destinations, 4)}.`,
    recommendations: [`Route it to ${formatList(destinations, 4)}, in this order.`],
  };
}
