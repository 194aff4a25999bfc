import type { Cost } from '#protocols/api/results.ts';
import { isUnpricedUsage } from '#protocols/display/usage-text.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { sumCosts } from '#protocols/work/cost.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { lookupEventPull } from '#roles/replica/tables/developed-pulls.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { loadPullRequestUsage } from '../views/usage-view.ts';
import type { EventSummary } from './summary.ts';

interface SubjectWork {
  readonly subject: string;
  readonly isPullRequest: boolean;
  /** Its stored events, newest first, and the questions that their generals asked. */
  readonly work: readonly EventSummary[];
  readonly read: readonly MeshEvent[];
  readonly now: number;
}

/** Returns what a subject cost. `since` is set if the sum omits earlier events, which may have expired. */
export async function loadSubjectCost(
  { subject, isPullRequest, work, read, now }: SubjectWork,
  tables: Tables,
): Promise<Cost & { readonly since?: number }> {
  const own = work.filter(({ line }) => line.subject === subject);
  const sum = (events: readonly EventSummary[]) => sumCosts(events.flatMap(({ cost }) => cost ?? []));
  if (!isPullRequest) {
    const hasStart = own.some(({ line }) => line.kind === 'issue_opened' || line.eventId === subject);
    return { ...sum(work), since: hasStart ? undefined : own.at(-1)?.line.at };
  }
  const generations = new Set(read.flatMap((event) => lookupEventPull(event, tables)?.generationId ?? []));
  const developed = [...generations].flatMap(
    (id) => getRow(tables, 'agent_rows', tableKey('code_generations', id))?.eventId ?? [],
  );
  const eventIds = [...own.map(({ line }) => line.eventId), ...developed];
  const booked = await loadPullRequestUsage({ subject, eventIds, now }, tables);
  // Both count the stored events, but only their summaries have the usage that a partner reported.
  const stored = sum(own);
  const total = {
    tokens: Math.max(stored.tokens, booked.promptTokens + booked.completionTokens),
    nanoUsd: Math.max(stored.nanoUsd, booked.costNanoUsd),
    isUnpriced: stored.isUnpriced || isUnpricedUsage(booked),
  };
  return sumCosts([total, sum(work.filter(({ line }) => line.subject !== subject))]);
}
