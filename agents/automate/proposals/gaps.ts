import { MAX_HOPS } from '#protocols/effects/marker.ts';
import { MeshError } from '#protocols/errors.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { mayUseNodeTools } from '#roles/policy/allowed-tools.ts';
import { detectOutage } from '#roles/policy/failure.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { HOP_LIMIT } from '../../develop/developer/hop-limit.ts';
import { markUnpublished } from './publish.ts';
import { formatContent, PROPOSAL_LIMITS, sanitizeProposal } from './text.ts';

/** Returns why this task could publish no proposal, which is known before a model is paid for. */
export function findObstacle({ task: { event }, parts }: StepContext): string | undefined {
  // Cluster data must not reach a repository (T10).
  if (event.repository === '' || mayUseNodeTools(event))
    return 'The task is not about a repository. Use an event of a repository, or set when.repositories.';
  if (event.hops + 1 > MAX_HOPS) return `${HOP_LIMIT}. Start the automation manually.`;
  if (parts.effects?.serves('issue') === true) return undefined;
  return `Set effects.issues to "on" in the configuration of ${parts.self.name}, and give that node a credential for the forge.`;
}

export const EMPTY_REPOSITORY: Analysis = {
  ...createNoteAnalysis('The repository is empty.'),
  passed: 'the repository is empty',
};

export const LIMITATIONS = {
  archived: 'The repository is archived. Exclude it in when.repositories.',
  'no-issues':
    'The repository has issues disabled, or uses an external tracker. Enable its issues, or exclude it in when.repositories.',
} as const;

export async function readLimitation({ toolContext: { repository, signal }, parts }: StepContext) {
  return parts.forge?.limitation?.({ repository }, signal);
}

/** Sanitizes the proposal of an answer. If no model answered, says why. */
export function checkAnswer(analysis: Analysis, { task, manifest, parts }: StepContext): Analysis {
  const { proposed, incomplete, answer, degraded } = analysis;
  if (!getAnswerer(analysis).judges) {
    if (incomplete === undefined) return { ...analysis, passed: analysis.passed ?? degraded };
    const cause = incomplete.cause === 'size' ? 'limits' : incomplete.cause;
    const summary = `Not answered, because ${formatCause({ cause })}.`;
    const problem = cause === 'no-model' ? `Configure a model on ${parts.self.name}.` : degraded;
    return { ...analysis, answer: { ...answer, summary }, incomplete: { ...incomplete, cause, problem } };
  }
  if (proposed === undefined) return analysis;
  const safe = sanitizeProposal(proposed, task.event.repository, parts.redact);
  const text = formatContent(safe);
  // Without a developer, there are no parts to tell apart.
  if (text !== '' && text.length <= PROPOSAL_LIMITS.text)
    return { ...analysis, proposed: manifest.output === 'issue' ? { title: safe.title, text } : safe };
  // Half of a brief would be built as if it were whole.
  const problem = `The text has ${text.length} characters, but must have 1 to ${PROPOSAL_LIMITS.text}. State a length in the automation's instructions.`;
  return markUnpublished({ ...analysis, proposed: undefined }, problem);
}

/** @throws the error, if a retry may fix it */
export function describeRefusal(error: unknown, { task, parts }: StepContext): string {
  if (task.signal.aborted || !(error instanceof MeshError) || error.retryable || detectOutage(error)) throw error;
  return parts.redact(`${error.message}. ${error.fix}`);
}
