import type { LabelBody } from '#protocols/effects/effect-bodies.ts';
import { MAX_HOPS } from '#protocols/effects/marker.ts';
import type { IssuePlan } from '#protocols/work/issue-plan.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import type { Effect } from '#roles/ports/effects.ts';
import type { Signature } from '../../context/markdown/result-comment.ts';
import { resolveManifest } from '../../context/prompts/manifests.ts';
import { locateEvent } from '../../context/task/tool-context.ts';
import { parseRelayFacts } from '../tables/development-rule.ts';
import type { AnalysisResult } from './ask.ts';
import { formatQuestionsComment, formatReadyComment } from './comments.ts';
import { formatUnreadContent, type IssueSnapshot } from './issue-snapshot.ts';
import type { IssueVerdict, StoredConversation } from './machine.ts';
import { hasBuilder, type ProductOwnerParts } from './parts.ts';

export interface IssueOutcome {
  readonly context: TaskContext;
  readonly reading: IssueSnapshot;
  readonly known: StoredConversation | undefined;
  readonly verdict: IssueVerdict;
  readonly asked: AnalysisResult;
  /** Code that approves the issue; absent if its hash does. */
  readonly code?: string;
}

/**
 * Plans the visible effects of an analysis: at most one comment, then the labels. Names depend only on the content, so
 * repeating the step for the same event is idempotent. The comment comes first, because a label without an explanation
 * helps nobody.
 */
export function planIssueEffects(outcome: IssueOutcome, parts: ProductOwnerParts): readonly Effect[] {
  const { context, verdict } = outcome;
  const { event, assignment } = context;
  const hops = event.hops + 1;
  if (assignment === undefined || parts.effects === undefined || hops > MAX_HOPS) return [];
  const { repository, number, since } = locateEvent(event);
  if (number === undefined) return [];
  const effectBase = { ...assignment, target: { repository, number, since }, hops };
  const body = buildComment(outcome, parts);
  const { add, remove } = verdict.labels;
  const labels: LabelBody = { add: [...add], remove: [...remove] };
  // A single comment announces that a text is ready, and is updated in place.
  const isReady = verdict.status === 'ready_for_dev';
  const resumed = outcome.known?.resumed;
  const comment = isReady
    ? // No `since`: the comment may be older than this event.
      {
        name: `ready ${outcome.reading.textHash}${resumed === undefined ? '' : ` ${resumed}`}`,
        isStanding: true,
        target: { repository, number },
      }
    : { name: 'comment' };
  const effects: Effect[] = [
    ...(body === undefined ? [] : [{ ...effectBase, ...comment, kind: 'comment' as const, body }]),
    ...(add.length + remove.length === 0
      ? []
      : [{ ...effectBase, name: 'labels', kind: 'label' as const, body: labels }]),
  ];
  return effects.filter(({ kind }) => parts.effects?.serves(kind) === true);
}

function buildComment(outcome: IssueOutcome, parts: ProductOwnerParts): string | undefined {
  const { context, reading, known, verdict, asked, code } = outcome;
  const { general, event } = context;
  const { title } = resolveManifest(general, parts.manifests);
  const signature: Signature = { general: general.name, title, redact: parts.redact };
  const by = { ...asked.by, unread: formatUnreadContent(reading, event.repository) };
  if (verdict.status === 'needs_clarification') {
    return verdict.ask.length === 0 ? undefined : formatQuestionsComment(verdict.ask, by, signature);
  }
  if (isReportedReady(known, reading, asked.plan)) return undefined;
  // Implementing the same text again always requires an approval.
  const isBuilt = known?.textHash === reading.textHash && known.builds !== undefined;
  const isApprovalWanted = isBuilt || parts.isApprovalWanted(event.repository);
  const ready = { description: asked.analysis.refined_description, textHash: reading.textHash, code, isApprovalWanted };
  return formatReadyComment(
    { ...ready, isBuildable: hasBuilder(parts), proposal: asked, closedPull: parseRelayFacts(event)?.closedPull },
    by,
    signature,
  );
}

/** Whether this exact text was reported ready with this plan, and only people who may approve have commented since. */
export function isReportedReady(
  known: StoredConversation | undefined,
  { textHash, isAddedTo, said }: IssueSnapshot,
  plan: IssuePlan | undefined,
): boolean {
  if (isAddedTo === true || known?.plan?.proposedAt !== plan?.proposedAt) return false;
  if (known?.status === 'ready_for_dev' && known.textHash === textHash) return true;
  return known?.resumed === undefined && textHash !== '' && said.hashes.some((hash) => textHash.startsWith(hash));
}
