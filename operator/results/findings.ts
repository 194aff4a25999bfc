import type { SubjectFinding } from '#protocols/api/results.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { EventId } from '#protocols/ids.ts';
import { isTestSuggestion } from '#protocols/work/result.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';

/** Returns the remarks of a pull request as its reviewers merge them, keyed by the event whose review first found each. */
export type RemarkLoader = (subject: string) => Promise<ReadonlyMap<EventId, readonly SubjectFinding[]>>;

/** Returns the findings of one event, without suggested tests. Duplicates from several generals are merged. */
export async function loadFindings(history: EventHistory, loadRemarks: RemarkLoader): Promise<SubjectFinding[]> {
  const { event, eventId } = history;
  const remarks = event && hasRemarks(history) ? (await loadRemarks(event.subject)).get(eventId) : undefined;
  return [...(remarks ?? []), ...mergeRepeats(listReported(history))];
}

export function hasRemarks({ tasks }: EventHistory): boolean {
  return tasks.some(({ done }) => done?.result.review !== undefined && done.result.answer.findings.length > 0);
}

function listReported({ event, tasks, distribution }: EventHistory): SubjectFinding[] {
  const head = distribution?.review?.head ?? event?.data.pullRequest?.head.sha;
  return tasks.flatMap(({ general, done }) => {
    if (done === undefined || done.result.review !== undefined || hasTrait(general, 'refines-issues')) return [];
    return done.result.answer.findings
      .filter((finding) => !isTestSuggestion(finding))
      .map(({ severity, title, detail, where: path, line }): SubjectFinding => {
        return { severity, title, detail, path, line, head, generals: [general], state: 'reported' };
      });
  });
}

export function mergeRepeats(findings: readonly SubjectFinding[]): SubjectFinding[] {
  return [...Map.groupBy(findings, identifyFinding).values()].flatMap((same) => {
    const generals = [...new Set(same.flatMap((each) => each.generals))];
    return same.slice(0, 1).map((first) => ({ ...first, generals }));
  });
}

function identifyFinding({ severity, title, path, line, state, dismissal }: SubjectFinding): string {
  return JSON.stringify([severity, title, path, line, state, dismissal]);
}
