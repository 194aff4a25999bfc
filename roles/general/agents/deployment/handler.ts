import type { MeshEvent } from '../../../../protocols/event.ts';
import { areChecksFinished } from '../../../policy/forges/forges.ts';
import { type Developed, developedBy, pullOf } from '../../../replica/tables/developed.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { keepGeneration, movedOn } from '../../development/generations.ts';
import { joined } from '../../markdown/result-comment.ts';
import { releaseNotes } from '../../outputs/release/notes.ts';
import type { Analysis } from '../../workflow/analysis.ts';
import { type AgentHandler, handlerOf } from '../../workflow/runner.ts';
import { isWait } from '../../workflow/waits.ts';
import type { TaskContext } from '../../workflow/workflow.ts';
import { keeper } from './keeper.ts';

/**
 * Handles generals whose output is a release note: rules look after pull requests, and everything else is handled as
 * usual.
 */
export function deploymentHandler(next: AgentHandler, options: AgentOptions, parts: AgentParts): AgentHandler {
  const own = handlerOf(keeper(options, parts));
  return async (runner, context, session) => {
    if (isKept(context, parts)) return own(runner, context, session);
    await keepEnd(context, parts);
    const analysis = await next(runner, context, session);
    return isWait(analysis) ? analysis : withNotes(analysis, context, parts);
  };
}

/**
 * Adds the notes of a merge to the answer, for `mindmesh explain`. On the pull request itself, everybody can see the
 * changes.
 */
function withNotes(analysis: Analysis, { event, assignment }: TaskContext, { redact }: AgentParts): Analysis {
  const { pullRequest } = event.data;
  if (assignment === undefined || event.kind !== 'pr_merged' || pullRequest === undefined) return analysis;
  const notes = releaseNotes({ pulls: [pullRequest], commits: [], cut: false }, redact);
  const { answer } = analysis;
  return { ...analysis, answer: { ...answer, summary: joined([notes, answer.summary]) } };
}

/** Returns whether the checks of a pull request have ended, or somebody has approved one of a developer. */
function isKept({ event, assignment }: TaskContext, parts: AgentParts): boolean {
  if (assignment === undefined || event.repository === '') return false;
  // Each finished status triggers the general, but one comment reports them all.
  if (areChecksFinished(event)) return true;
  return (
    event.kind === 'review_submitted' && event.data.review?.state === 'approved' && madeIt(event, parts) !== undefined
  );
}

function madeIt(event: MeshEvent, { tables }: AgentParts): Developed | undefined {
  const pull = pullOf(event);
  return pull && developedBy(pull, tables);
}

/** Records how a pull request of a developer ended. */
async function keepEnd({ event, assignment }: TaskContext, parts: AgentParts): Promise<void> {
  if (assignment === undefined || (event.kind !== 'pr_merged' && event.kind !== 'pr_closed')) return;
  const made = madeIt(event, parts);
  const now = made && movedOn(made, event.kind === 'pr_merged' ? 'merged' : 'closed');
  if (now !== undefined) await keepGeneration(now, assignment, parts);
}
