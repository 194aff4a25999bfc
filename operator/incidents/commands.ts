import { type Incident, type IncidentParts, loadIncident } from '#agents/investigate/incidents/incident.ts';
import { findIncidentId } from '#agents/investigate/incidents/members.ts';
import type { AskResult } from '#protocols/api/ask.ts';
import type { IncidentRequest } from '#protocols/api/incidents.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { buildEventId, type EventId, EventIdSchema } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { timestamp } from '#protocols/time.ts';
import { buildQuestionId, type QuestionThread, SLACK_CONVERSATION } from '#protocols/work/question.ts';
import { FORGE_COMMAND_TYPE, INVESTIGATE_ID_PREFIX, type ThreadCommand } from '#protocols/work/thread-command.ts';
import { selectsAlert } from '#roles/policy/alert-selection.ts';
import { isFiringAlert } from '#roles/policy/alerts.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { type AskParts, createQuestionEvent, takesQuestions } from '../asking/ask.ts';
import { createReplayEvent } from '../events/replay.ts';
import { findUrgentEvent } from './line.ts';
import { checkInvestigate, planForgeCommand, refuse } from './plan.ts';

export interface CommandRequest {
  readonly name: ThreadCommand;
  readonly by?: string;
  /** Makes the id of the event. */
  readonly unique: string;
  readonly thread?: QuestionThread;
  /** Those of its channel. */
  readonly labels?: readonly string[];
}

/** The ids of the commands from Slack begin alike, and differ from those of any conversation. */
export function buildCommandId(name: ThreadCommand, unique: string, isFromChat: boolean): EventId {
  if (name === 'investigate') return buildEventId('replay', INVESTIGATE_ID_PREFIX + unique);
  return buildQuestionId(`${isFromChat ? SLACK_CONVERSATION : ''}${name}-${unique}`);
}

/**
 * Returns the event of a command about an alert's incident, for Slack and the API alike.
 * @throws MeshError `command-refused`
 */
export async function createCommandEvent(
  { name, by, unique, thread, labels }: CommandRequest,
  alert: MeshEvent,
  self: NodeCard,
  parts: AskParts & IncidentParts,
): Promise<MeshEvent> {
  const id = buildCommandId(name, unique, thread !== undefined);
  const incident = await loadAlertIncident(alert, parts, labels);
  if (name === 'investigate') {
    // A thread and the id of an incident name its first alert, which may have ended or matter least.
    const isChosen = thread === undefined && alert.id !== incident.id;
    const target = (isChosen ? undefined : findUrgentEvent(incident, parts)) ?? alert;
    const refusal = checkInvestigate(incident, target, parts.runtime.wall());
    if (refusal !== undefined) throw refusal;
    return { ...createReplayEvent(target, { unique }), id };
  }
  const plan = await planForgeCommand(name, incident, self, parts);
  if (plan instanceof MeshError) throw plan;
  // Any general will do. The one that most nodes run is the most likely to outlast an outage.
  const [[general = ''] = []] = [...Map.groupBy(plan.generals, String).values()].sort((a, b) => b.length - a.length);
  const context = { org: self.org, at: timestamp(parts.runtime), unique, thread };
  const event = createQuestionEvent({ question: name, by }, [{ general, specialisations: [], tools: [] }], context);
  const data = { ...event.data, facts: plan.command };
  return { ...event, id, subject: id, correlationid: id, type: FORGE_COMMAND_TYPE, data };
}

/**
 * Records a command of the API.
 * @throws MeshError `command-refused`, `not-found`
 */
export async function runCommand(
  name: ThreadCommand,
  { id, by }: IncidentRequest,
  self: NodeCard,
  parts: AskParts & { findEvent(id: string): Promise<EventId | undefined> },
): Promise<AskResult> {
  const { journal, runtime } = parts;
  if (!takesQuestions(self))
    throw refuse(`${self.name} only runs generals`, 'Send the command to an orchestrator or an aggregator.');
  const alert = await loadOriginal(await parts.findEvent(id), parts);
  if (alert === undefined) throw new MeshError('not-found', { what: 'event', id });
  if (!isFiringAlert(alert))
    throw refuse(`${alert.id} is not a firing alert`, 'Run `mindmesh events --kind needs_attention` to find one.');
  const event = await createCommandEvent({ name, by, unique: runtime.ulid() }, alert, self, parts);
  await journal.append({ type: 'event', at: timestamp(runtime), event });
  return { eventId: event.id, asked: event.data.asked?.generals ?? ['triage-general'], notAsked: [] };
}

/** @param labels those of a channel, whose commands must not act on the diagnosis of another team's alert */
export async function loadAlertIncident(
  { id }: MeshEvent,
  parts: IncidentParts,
  labels?: readonly string[],
): Promise<Incident> {
  return loadIncident((await findIncidentId(id, parts)) ?? id, parts, {
    selects: (alert) => selectsAlert(labels, alert),
  });
}

/** The details of a diagnosis may name a replay of its alert. */
export async function loadOriginal(id: EventId | undefined, parts: AskParts): Promise<MeshEvent | undefined> {
  const event = id && (await loadEventHistory(id, parts)).event;
  const cause = event?.data.alert && EventIdSchema.safeParse(event.causationid).data;
  return cause ? loadOriginal(cause, parts) : event;
}
