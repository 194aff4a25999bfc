import type { DescriptionBody } from '#protocols/effects/effect-bodies.ts';
import { MeshError } from '#protocols/errors.ts';
import { renderDescription } from '../../../context/markdown/commit-text.ts';
import { renderInline, truncateMarkdown } from '../../../context/markdown/outgoing.ts';
import type { AssignedTask, PublishParts } from '../publish.ts';
import { withoutThreadLabels } from './places.ts';

/** A commit that was pushed to a pull request of the developer. */
export interface PushedCommit {
  /** Of the pull request. */
  readonly number: number;
  readonly sha: string;
  /** Already defused. */
  readonly subject: string;
  /** The model's reply. */
  readonly notes: string;
  /** The model's new description of the whole change. */
  readonly description?: string;
  /** Markdown: the added packages and the test results. */
  readonly evidence: string;
}

/** Leaves room in the description for many commits. */
const MAX_ENTRY_CHARS = 1_500;

/** Updates the description. If the forge rejects that, the task still succeeds: its reply describes the commit. */
export async function updateDescription(
  { number, sha, subject, notes, description, evidence }: PushedCommit,
  { event, assignment, signal }: AssignedTask,
  { effects, redact, runtime }: PublishParts,
): Promise<void> {
  if (!effects.serves('description')) return;
  const isRequested = (event.data.comment ?? event.data.review) !== undefined;
  const body: DescriptionBody = {
    sha,
    subject: renderInline(`${subject}${isRequested ? ` (requested by ${event.actor})` : ''}`, redact),
    details: truncateMarkdown(renderDescription(withoutThreadLabels(notes), redact), MAX_ENTRY_CHARS),
    notes: description && renderDescription(description, redact),
    evidence,
  };
  const target = { repository: event.repository, number };
  const effect = { ...assignment, name: 'description', kind: 'description', target, body } as const;
  try {
    await effects.perform({ ...effect, hops: event.hops + 1 }, signal);
  } catch (error) {
    if (!(error instanceof MeshError) || error.retryable || signal.aborted) throw error;
    runtime.log.warn(
      { eventId: event.id, problem: error.message },
      'cannot update the description of a pull request; update it manually',
    );
  }
}
