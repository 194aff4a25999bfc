import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';
import { formatList, type SignalId } from '../signal.ts';

export const TRIAGE: RuleProfile = {
  view: 'Triage',
  weights: {
    'no-labels': [1, 'Set type and area as labels.'],
    labels: [0, 'Assign the work to the owner of these labels.'],
    'no-reviewers': [0, 'Assign a reviewer.'],
    'no-description': [0, 'Ask the author for a description.'],
    'vague-title': [0, 'Choose a descriptive, searchable title.'],
    'no-steps': [0, 'Ask for the steps and mark it as waiting.'],
    'no-criteria': [-1, 'Assign it to the product owner for refinement.'],
    questions: [0, 'Decide whether this is a question or a task, and answer or queue it.'],
    outsider: [0, 'Welcome the newcomer and name who will answer.'],
    draft: [0],
    weakness: [0, 'Report the vulnerability to the security team in private.'],
    'secret-in-text': [0, 'Alert the security team now.'],
    steering: [0, 'Have a person review the text before any agent acts on it.'],
    damage: [0, 'Page the on-call engineer now.'],
    defect: [0],
    'hidden-text': [0, 'Have a person read the raw text before any agent acts on it.'],
    urgent: [0, 'Ask the on-call engineer to confirm the urgency.'],
    failed: [0, 'Assign the failure to the author of the change first, then to the maintainer of the pipeline.'],
    'deployment-failed': [0, 'Assign the failure to the team that owns the environment.'],
    'alert-open': [0, 'Assign the alert to the on-call engineer.'],
    severity: [0],
    'changes-requested': [0, 'Return the pull request to its author.'],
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
