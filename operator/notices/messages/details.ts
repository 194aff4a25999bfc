import type { Notice } from '#protocols/effects/notice.ts';
import type { EventId } from '#protocols/ids.ts';

/** Ends a notice with the way to all that is known of its event: a link to the dashboard, or else a command. */
export function withDetails(notice: Notice, eventId: EventId, dashboardUrl: string | undefined): Notice {
  if (dashboardUrl === undefined)
    return { ...notice, text: `${notice.text}\nDetails: \`mindmesh explain ${eventId}\`` };
  const url = `${dashboardUrl.replace(/(?:\/ui)?\/?$/, '')}/ui/events/${encodeURIComponent(eventId)}`;
  return { ...notice, links: [{ label: 'Details', url }] };
}
