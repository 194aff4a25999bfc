import { describeGap, formatEquipment, formatWork, NEED_FIXES } from '#protocols/display/capability-text.ts';
import type { Gap, NodeAssessment } from '#protocols/work/capabilities.ts';
import { renderFacts } from '../../output/facts.ts';
import type { Display } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { renderParagraph } from '../../output/wrap.ts';

/** What a node that has just joined can do with its configuration. */
export interface Abilities {
  /** Absent without the role general. */
  readonly generals?: NodeAssessment;
  /** It has a webhook secret, or polls. Absent without the role aggregator. */
  readonly receivesEvents?: boolean;
  /** Why the configuration cannot be loaded. */
  readonly problem?: string;
}

export function renderAbilities({ generals, receivesEvents, problem }: Abilities, display: Display): string {
  const isAssessed = generals !== undefined || receivesEvents !== undefined;
  const blocks = [
    isAssessed && renderParagraph(SCOPE_NOTE, display),
    problem && renderProblem(`warning: cannot check what this node can do: ${problem}`, CONFIG_FIX, display),
    receivesEvents === true && 'This node can receive events.\n',
    receivesEvents === false &&
      renderProblem('missing a webhook secret: this node receives no events', SOURCE_FIX, display),
    generals && renderGenerals(generals, display),
    generals?.gaps.map((gap) => renderGap(gap, display)).join(''),
  ];
  return blocks.map((block) => (block ? `\n${block}` : '')).join('');
}

const SCOPE_NOTE =
  'The following is based on the configuration file and the environment variables as they are now. The node may be started with others, or with flags.';
const CONFIG_FIX = 'Run `mindmesh config validate` before you start the node.';
const SOURCE_FIX = 'Set ingest.github.secrets, the secrets of another source, or ingest.poll.repositories.';

function renderGenerals({ capabilities, work }: NodeAssessment, display: Display): string {
  const heading =
    work.length === 0 ? 'This node cannot do any task fully:' : `This node can take ${formatWork(work, 'and')}:`;
  return renderParagraph(heading, display) + renderFacts(Object.entries(formatEquipment(capabilities, true)), display);
}

function renderGap(gap: Gap, display: Display): string {
  return renderProblem(describeGap(gap), NEED_FIXES[gap.need], display);
}

function renderProblem(problem: string, fix: string, display: Display): string {
  return (
    renderParagraph(sanitize(problem), display, { hanging: 2 }) +
    renderParagraph(`fix: ${fix}`, display, { indent: 2, hanging: 2 })
  );
}
