import { isInvestigation } from '#agents/investigate/diagnosis.ts';
import type { Incident } from '#agents/investigate/incidents/incident.ts';
import { getAlertDecision } from '#agents/investigate/incidents/queries.ts';
import type { AskRequest, AskResult } from '#protocols/api/ask.ts';
import { INCIDENT_VIEW_LIMITS } from '#protocols/api/incidents.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import { isMonitoringAlert, OPERATOR_QUESTION_TYPE } from '#protocols/node-tools.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { ALL_CLUSTERS, buildQuestionId, getNotAsked } from '#protocols/work/question.ts';
import { listAlertClusters, readAlertLabels } from '#roles/policy/alerts.ts';
import { listAddressees } from '#roles/policy/asking/directory.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { loadDirectoryFacts } from '#roles/replica/queries/questions.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import { loadAlertIncident, loadOriginal } from '../incidents/commands.ts';
import { type AskParts, ask } from './ask.ts';
import { type DatedQuote, digestHalf, fitQuotes, loadConversation, quoteEvent } from './conversation.ts';

interface FollowUpParts extends AskParts {
  readonly clusterLabel?: string;
  findEvent(id: string): Promise<EventId | undefined>;
}

/** All alerts of an incident share one conversation. */
function nameConversation(id: EventId, tables: Tables): string {
  return `follow-${digestHalf(getAlertDecision(id, tables)?.incident ?? id)}`;
}

/** Returns the latest follow-ups of a question or an alert, oldest first. */
export async function loadFollowUpIds(id: EventId, tables: Tables): Promise<EventId[]> {
  const rows = await rangeRows(tables, 'ids', { prefix: buildQuestionId(nameConversation(id, tables)) });
  const ids = rows.toSorted(([, a], [, b]) => a.at - b.at).map(([key]) => key as EventId);
  return ids.slice(-INCIDENT_VIEW_LIMITS.questions);
}

/**
 * Asks with the conversation so far. By default, those answer who answered last, or the cluster of the alert.
 * @throws MeshError `not-found`, `nobody-to-ask`
 */
export async function askFollowUp(
  id: string,
  request: AskRequest,
  self: NodeCard,
  parts: FollowUpParts,
): Promise<AskResult> {
  const event = await loadOriginal(await parts.findEvent(id), parts);
  if (event === undefined || !(isMonitoringAlert(event) || event.type === OPERATOR_QUESTION_TYPE))
    throw new MeshError('not-found', { what: 'question or alert', id });
  const isAlert = isMonitoringAlert(event);
  if (request.partner !== undefined || !(isAlert || event.data.asked?.clusters)) {
    const fix = 'Ask a new question that includes what the partner must know.';
    throw new MeshError('nobody-to-ask', { problem: 'a partner gets no earlier messages' }, { fix });
  }
  const conversation = nameConversation(event.id, parts.tables);
  const incident = isAlert ? await loadAlertIncident(event, parts) : undefined;
  const start = incident ? quoteIncident(incident) : quoteStart(await loadEventHistory(event.id, parts));
  const followUps = await loadConversation(conversation, parts);
  const earlier = fitQuotes([...start, ...followUps.flatMap(quoteEvent)]);

  const { asked, question } = (followUps.at(-1)?.event ?? event).data;
  const [general] = asked?.generals ?? [];
  // A cluster that was down is still meant.
  const clusters = getNotAsked(question) ? [ALL_CLUSTERS] : asked?.clusters;
  const served = listAddressees(await loadDirectoryFacts(self.org, parts)).map(({ cluster }) => cluster);
  const investigators = (incident?.diagnoses ?? []).map(({ result }) => result.cluster);
  const ofAlert = [...listAlertClusters(event, parts.clusterLabel), ...investigators].filter((each) =>
    served.includes(each),
  );
  const address = {
    general: request.general ?? general,
    clusters: request.clusters?.length ? request.clusters : [...(clusters ?? ofAlert.slice(0, 1))],
  };
  // A longer id would look like a token, and be masked in responses.
  const unique = conversation + digestHalf(parts.runtime.ulid());
  return ask({ ...request, ...address }, self, parts, { unique, earlier, about: incident && event.id });
}

function quoteStart(history: EventHistory): DatedQuote[] {
  const { event, receivedAt = 0 } = history;
  const earlier = event?.data.question?.earlier ?? [];
  return [
    ...earlier.map((quote) => ({ ...quote, at: Date.parse(quote.time ?? '') || receivedAt })),
    ...quoteEvent(history),
  ];
}

function quoteIncident(incident: Incident): DatedQuote[] {
  const alerts = incident.notifications.map(({ row, event }) => ({
    at: row.at,
    author: event.actor,
    text: formatAlert(event),
  }));
  return [
    ...alerts,
    ...incident.investigations.flatMap((each) => quoteEvent({ ...each, tasks: each.tasks.filter(isInvestigation) })),
  ];
}

function formatAlert(event: MeshEvent): string {
  const { status, name, summary } = event.data.alert ?? {};
  const labels = [...readAlertLabels(event)].map(([label, values]) => `${label}=${values.join()}`);
  return `${status}: ${name}\n${labels.join(' ')}\n${summary}`;
}
