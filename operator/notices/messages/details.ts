import type { Notice } from '#protocols/effects/notice.ts';
import type { EventId } from '#protocols/ids.ts';

/**
 * Ends a notice with the way to all that is known of its event: a link to the dashboard, or else a command.
 * @param footer lines before that, for which a full message has about 250 characters left
 */
export function withDetails(
  notice: Notice,
  eventId: EventId,
  dashboardUrl: string | undefined,
  footer: readonly string[] = [],
): Notice {
  const text = [notice.text, ...footer].join('\n');
  if (dashboardUrl === undefined)
    return { ...notice, eventId, text: `${text}\nDetails: \`mindmesh explain ${eventId}\`` };
  const url = `${dashboardUrl.replace(/(?:\/ui)?\/?$/, '')}/ui/events/${encodeURIComponent(eventId)}`;
  return { ...notice, eventId, text, links: [{ label: 'Details', url }] };
}
