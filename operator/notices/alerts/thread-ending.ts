import { buildEnding } from '#agents/investigate/endings/ending.ts';
import { loadChangeEvents, readEndTime, readSenderTime } from '#agents/investigate/endings/load.ts';
import { formatEnding } from '#protocols/display/ending-text.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import { DEFAULT_CLUSTER_LABEL } from '#protocols/events/event-constants.ts';
import type { MessageScope } from '../message.ts';
import type { Investigations } from './investigations.ts';
import type { ThreadMember } from './thread.ts';

/** Adds to the last reply of a thread what happened, as far as its channel may see it. */
export async function withEnding(
  notice: Notice,
  members: readonly ThreadMember[],
  investigations: Investigations,
  scope: MessageScope,
): Promise<Notice> {
  const { labels, results } = scope.channel;
  const whole = new Set<string>(members.flatMap(({ row, isFiltered }) => (isFiltered ? [] : [row.eventId])));
  const shown = members.flatMap((member) => member.alerts.map((alert) => ({ member, alert })));
  const alerts = await Array.fromAsync(shown, async ({ member, alert }) => {
    const { result } =
      (await investigations.find(member, alert.labels[scope.clusterLabel ?? DEFAULT_CLUSTER_LABEL])) ?? {};
    // Its sentence may be about the alerts of another channel.
    const isShared = labels !== undefined && [alert.eventId, ...(result?.examined ?? [])].some((id) => !whole.has(id));
    const startedAt = readSenderTime(alert.startsAt, member.row);
    const { row } = alert.end ?? member;
    const endedAt = readEndTime((await investigations.load(row.eventId)).event, row, startedAt);
    return { labels: alert.labels, startedAt, endedAt, result: isShared ? undefined : result };
  });
  // A channel that selects its alerts, or gets no diagnoses, learns nothing of the other listed repositories.
  const seesAll = labels === undefined && results.includes('needs_attention');
  const events = (await loadChangeEvents(alerts, scope)).map((each) => ({
    ...each,
    isListed: each.isListed && seesAll,
  }));
  const ending = buildEnding(alerts, events);
  const links = [ending.suspect ?? [], ending.changes]
    .flat()
    .flatMap(({ name, url }) => (url ? { label: name, url } : []));
  const text = [notice.text, ...formatEnding(ending, { hasUrls: false })].filter(Boolean).join('\n');
  return { ...notice, text, ...(links.length > 0 && { links }) };
}
