import type { Judgement, RuleProfile } from '../answer.ts';
import type { EventSignals } from '../event-signals.ts';
import { countTopFolders, type PathKind } from '../paths.ts';
import { formatList } from '../signal.ts';

export const ARCHITECTURE: RuleProfile = {
  view: 'Architecture',
  weights: {
    spread: [1, 'Check that the module boundaries between these directories still hold.'],
    'schema-files': [1, 'Document who relies on this contract, and how old and new versions coexist.'],
    'dependency-files': [
      1,
      'Ask what the new dependency commits the project to, and whether an existing one would do.',
    ],
    'manifest-without-lock': [0],
    'infra-files': [0, 'Check that the code does not start to depend on this environment.'],
    'ci-files': [-1],
    'access-files': [0, 'Keep authorization logic in one place.'],
    'generated-files': [0, 'Keep generated code behind its own interface.'],
    size: [0, 'Split a change of this size into steps that each keep the design sound.'],
    'mostly-deletions': [0, 'Check whether this also removes a boundary.'],
    breaking: [1, 'Plan a deprecation period in which both versions work, and announce its end.'],
    performance: [0, 'Find out whether the cause is structural before tuning.'],
    revert: [1, 'Ask whether the reverted design was wrong, or only its implementation.'],
    'no-description': [0, 'Ask for the design decision behind it, in three sentences.'],
    'no-criteria': [0, 'Decide which part of the system owns this before it is built.'],
    'no-link': [0],
    'default-target': [0],
    failed: [-1],
    'alert-open': [-1, 'Look for the shared resource behind the alert.'],
    'no-notes': [0, 'State what the version promises about compatibility.'],
  },
  blindSpot: 'dependencies between modules and responsibilities within them',
  judge,
};

const CONTRACT_KINDS: readonly PathKind[] = ['schema', 'manifest', 'infra'];

function judge({ paths, topic, size }: EventSignals): Judgement {
  if (paths.length === 0) {
    const files = size.files === undefined ? '' : ` (${size.files} in total)`;
    return topic === 'change'
      ? { headline: `The event does not list the changed files${files}, so the scope of the change is unknown.` }
      : {};
  }
  const folders = [...countTopFolders(paths).keys()];
  const contracts = paths.filter(({ kinds }) => CONTRACT_KINDS.some((kind) => kinds.has(kind))).map(({ path }) => path);
  const reach =
    folders.length === 1 ? `The change stays within ${folders[0]}` : `The change spans ${formatList(folders)}`;
  return {
    headline: `${reach}, and touches ${contracts.length === 0 ? 'no contract, judging by paths' : `contracts: ${formatList(contracts, 3)}`}.`,
  };
}
