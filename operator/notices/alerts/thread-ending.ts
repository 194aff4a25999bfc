import { loadEnding } from '#agents/investigate/endings/ending.ts';
import type { Incident } from '#agents/investigate/incidents/incident.ts';
import { formatEnding } from '#protocols/display/ending-text.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import type { MessageScope } from '../message.ts';
import { isShared } from './investigations.ts';

/** Adds to the last reply of a thread what happened, as far as its channel may see it. */
export async function withEnding(notice: Notice, incident: Incident, scope: MessageScope): Promise<Notice> {
  const { labels, results } = scope.channel;
  const alerts = incident.alerts.map((alert) => {
    const { diagnosis, notification } = alert;
    // Its sentence may be about the alerts of another channel.
    const isHidden =
      labels !== undefined && diagnosis !== undefined && isShared(diagnosis, incident.notifications, scope);
    return isHidden || !results.includes(notification.row.kind) ? { ...alert, diagnosis: undefined } : alert;
  });
  // A channel that selects its alerts, or gets no diagnoses, learns nothing of the other listed repositories.
  const hidesListed = labels !== undefined || !results.includes('needs_attention');
  const ending = await loadEnding(alerts, scope, { hidesListed });
  if (ending === undefined) return notice;
  const links = [ending.suspect ?? [], ending.changes]
    .flat()
    .flatMap(({ name, url }) => (url ? { label: name, url } : []));
  const text = [notice.text, ...formatEnding(ending, { hasUrls: false })].filter(Boolean).join('\n');
  return { ...notice, text, ...(links.length > 0 && { links }) };
}
