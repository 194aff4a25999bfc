import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';
import { countChangedLines } from '../size.ts';

/** Changed lines that one reviewer can read attentively in one sitting. */
const ONE_SITTING_LINES = 400;

export const CODE_REVIEW: RuleProfile = {
  view: 'Code review',
  weights: {
    size: [0, 'Split the change so that each part can be reviewed in one sitting.'],
    spread: [0, 'Ask for one change per concern, or for a guide to the parts.'],
    'many-commits': [0, 'Ask the author to order the commits so that they can be read one after another.'],
    'mostly-deletions': [0, 'Search for remaining references to the deleted code.'],
    'code-without-tests': [0, 'Ask for a test beside the change before reading the rest.'],
    'tests-removed': [1, 'Ask why each removed test is no longer needed.'],
    'test-files': [0],
    'generated-files': [0, 'Skip the generated files, and review only the rest.'],
    unfinished: [1, 'Ask the author to finish what is marked, or to open an issue for it.'],
    bypass: [1, 'Insist on a reason in the code for every skipped check.'],
    revert: [0, 'Read the reverted change together with this one.'],
    breaking: [0, 'Check that all callers are changed too.'],
    'no-description': [1, 'Before reviewing it, ask what the change does and why.'],
    'short-description': [0, 'Ask for the reason behind the change.'],
    'vague-title': [0, 'Ask for a title that states the effect.'],
    'vague-messages': [1, 'Ask for commit messages that will make sense in a year.'],
    'no-link': [0],
    'open-checklist': [0, 'Wait for the open items before approving.'],
    outsider: [-1],
    draft: [0],
    'no-reviewers': [1, 'Name a reviewer who has changed this part before.'],
    'changes-requested': [0, 'Go through the requested changes one by one before a second round.'],
    approved: [0],
    forced: [1, 'Compare with what was reviewed before: the history under review was rewritten.'],
    'direct-push': [1, 'Review these commits now: nobody has yet.'],
    failed: [0, 'Hold the review until the failing check is understood.'],
    truncated: [0],
  },
  blindSpot: 'the diff: names, edge cases and errors in the code itself',
  judge,
};

function judge({ size, topic, has }: EventSignals): Judgement {
  if (topic !== 'change') return {};
  const lines = countChangedLines(size);
  if (has('draft')) return { headline: 'The pull request is a draft: checking the direction is enough for now.' };
  if (lines === undefined) return { headline: 'The event does not say how large the change is.' };
  const sittings = Math.max(1, Math.ceil(lines / ONE_SITTING_LINES));
  const ready = !has('no-description') && !has('unfinished') && !has('changes-requested');
  return {
    headline: `The change ${ready ? 'is ready for review' : 'must be completed before review'}, which takes about ${sittings === 1 ? 'one sitting' : `${sittings} sittings`}.`,
  };
}
