import type { LabelBody } from '../../../../protocols/effect-bodies.ts';
import { MAX_HOPS } from '../../../../protocols/marker.ts';
import type { Effect } from '../../../ports/effects.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { placeOf } from '../../context/tool-context.ts';
import type { Signature } from '../../markdown/result-comment.ts';
import { manifestOf } from '../../prompts/manifests.ts';
import type { TaskContext } from '../../workflow/workflow.ts';
import type { Asked } from './ask.ts';
import type { Known, Verdict } from './machine.ts';
import type { Reading } from './reading.ts';
import { questionsComment, readyComment } from './words.ts';

export interface Told {
  readonly context: TaskContext;
  readonly reading: Reading;
  readonly known: Known | undefined;
  readonly verdict: Verdict;
  readonly asked: Asked;
  /** Code that approves the issue; absent if its hash does. */
  readonly code?: string | undefined;
}

/**
 * Returns what people see of an analysis: at most one comment, then the labels. Names depend only on the content, so
 * that repeating the step for the same event gives the same effects. The comment comes first, because a label without
 * an explanation helps nobody.
 */
export function effectsOf(told: Told, options: AgentOptions, parts: AgentParts): readonly Effect[] {
  const { context, verdict } = told;
  const { event, assignment } = context;
  const hops = event.hops + 1;
  if (assignment === undefined || parts.effects === undefined || hops > MAX_HOPS) return [];
  const { repository, number, since } = placeOf(event);
  if (number === undefined) return [];
  const about = { ...assignment, target: { repository, number, since }, hops };
  const body = commentFor(told, options, parts);
  const { add, remove } = verdict.labels;
  const labels: LabelBody = { add: [...add], remove: [...remove] };
  // One standing comment says that a text is ready, and is updated in place.
  const isReady = verdict.status === 'ready_for_dev';
  const comment = isReady
    ? // The comment may be old.
      { name: `ready ${told.reading.textHash}`, isStanding: true, target: { repository, number } }
    : { name: 'comment' };
  const effects: Effect[] = [
    ...(body === undefined ? [] : [{ ...about, ...comment, kind: 'comment' as const, body }]),
    ...(add.length + remove.length === 0 ? [] : [{ ...about, name: 'labels', kind: 'label' as const, body: labels }]),
  ];
  return effects.filter(({ kind }) => parts.effects?.serves(kind) === true);
}

function commentFor(told: Told, { self }: AgentOptions, parts: AgentParts): string | undefined {
  const { context, reading, known, verdict, asked, code } = told;
  const { general, event } = context;
  const { title } = manifestOf(general, parts.manifests);
  const signature: Signature = { general: general.name, cluster: self.cluster, title, redact: parts.redact };
  if (verdict.status === 'needs_clarification') {
    return verdict.ask.length === 0 ? undefined : questionsComment(verdict.ask, asked.by, signature);
  }
  if (isToldReady(known, reading)) return undefined;
  const isApprovalWanted = parts.isApprovalWanted?.(event.repository) ?? true;
  const ready = { description: asked.analysis.refined_description, textHash: reading.textHash, code, isApprovalWanted };
  return readyComment(ready, asked.by, signature);
}

/**
 * Returns whether this very text was already reported ready, and only people who may approve have added to it since.
 */
export function isToldReady(known: Known | undefined, { textHash, isAddedTo, said }: Reading): boolean {
  if (isAddedTo === true) return false;
  if (known?.status === 'ready_for_dev' && known.textHash === textHash) return true;
  return textHash !== '' && said.hashes.some((hash) => textHash.startsWith(hash));
}
