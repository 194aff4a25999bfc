import { findIncidentId } from '#agents/investigate/incidents/members.ts';
import type { Handlers } from '#protocols/api/endpoint.ts';
import type { INCIDENT_ENDPOINTS } from '#protocols/api/incidents.ts';
import { MeshError } from '#protocols/errors.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { listIncidents } from './list.ts';
import { type IncidentViewParts, loadIncidentView } from './view.ts';

type IncidentsApi = Pick<Handlers<typeof INCIDENT_ENDPOINTS>, 'incidents' | 'incident'>;

const FIX =
  'Run `mindmesh incidents --all` to list the incidents. Events expire after node.retention (default: 7 days).';

/** Serves the list of incidents, and the page of one. */
export function createIncidentsApi(
  self: NodeCard,
  parts: IncidentViewParts & { findEvent(id: string): Promise<EventId | undefined> },
): IncidentsApi {
  return {
    incidents: (query) => listIncidents(query, parts),
    incident: async ({ id }) => {
      const eventId = await parts.findEvent(id);
      // The first notification of an incident may have expired before the others.
      const incidentId = eventId ? await findIncidentId(eventId, parts) : EventIdSchema.safeParse(id).data;
      const view = incidentId && (await loadIncidentView(incidentId, self, parts));
      if (view === undefined) throw new MeshError('not-found', { what: 'incident', id }, { fix: FIX });
      return view;
    },
  };
}
