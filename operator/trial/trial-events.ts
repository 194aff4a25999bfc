import type { GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { generalOfSlot } from '#protocols/ids.ts';
import { MAX_TRIAL_EVENTS } from '#protocols/wire/trial-frames.ts';
import { parseForge } from '#protocols/work/capabilities.ts';
import { isFromOtherOrg } from '#roles/policy/orgs/questions.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { resolveKnownSubject } from '#roles/replica/tables/repository-names.ts';
import { checkTriggers } from '../definitions/triggers.ts';
import { iterateCandidates } from '../events/candidates.ts';
import { NameResolver } from '../names/name-resolver.ts';
import { findEvent } from '../queries.ts';

export interface TrialEventParts extends EventHistoryParts {
  readonly roster: Pick<Roster, 'members'>;
  /** Whether `when` matches an event, apart from `paths`. */
  readonly matchesWhen: (definition: GeneralDefinition, event: MeshEvent) => boolean;
}

export interface TriedGeneral {
  readonly name: string;
  /** Absent for a file that extends a built-in general. */
  readonly definition?: GeneralDefinition;
}

export interface TrialEvents {
  /** Newest first, all of one forge. */
  readonly events: readonly MeshEvent[];
  readonly matches: boolean;
}

export const MAX_SEARCHED_EVENTS = 2_000;

/**
 * Returns the event that the user named, or the newest matching ones.
 * @param named an event id or a subject
 * @throws MeshError `not-found`
 */
export async function findTrialEvents(
  general: TriedGeneral,
  named: string | undefined,
  parts: TrialEventParts,
): Promise<TrialEvents> {
  if (named === undefined) return { events: await findNewestMatches(general, parts), matches: true };
  let newest: MeshEvent | undefined;
  for await (const history of iterateNamed(named, parts)) {
    if (isMatch(general, history, parts)) return { events: [history.event], matches: true };
    newest ??= history.event;
  }
  if (newest !== undefined) return { events: [newest], matches: false };
  const fix = 'Pass an event id or a subject such as acme/api#7. `mindmesh events` lists the stored events.';
  throw new MeshError('not-found', { what: 'event', id: named }, { fix });
}

type OwnHistory = EventHistory & { readonly event: MeshEvent };

async function findNewestMatches(general: TriedGeneral, parts: TrialEventParts): Promise<readonly MeshEvent[]> {
  const found: MeshEvent[] = [];
  for await (const history of iterateHistories(undefined, parts)) {
    const { event } = history;
    const isAlternative = ({ subject, repository }: MeshEvent) =>
      subject !== event.subject && parseForge(repository) === parseForge(event.repository);
    if (isMatch(general, history, parts) && found.every(isAlternative)) found.push(event);
    if (found.length === MAX_TRIAL_EVENTS) break;
  }
  if (found.length > 0) return found;
  const id = general.definition === undefined ? `that ${general.name} got` : 'that `when` matches';
  const cards = parts.roster.members().map(({ presence }) => presence.card);
  const [cause] = general.definition ? checkTriggers(general.definition, cards) : [];
  const hint = cause ? `${cause.problem}. ${cause.fix} ` : '';
  const fix =
    'Name an event or a subject such as acme/api#7, to see which condition fails. `mindmesh events` lists the stored events.';
  throw new MeshError('not-found', { what: 'recent event', id }, { fix: hint + fix });
}

function isMatch({ name, definition }: TriedGeneral, { event, tasks }: OwnHistory, parts: TrialEventParts): boolean {
  if (definition !== undefined) return parts.matchesWhen(definition, event);
  return tasks.some(({ slot }) => generalOfSlot(slot) === name);
}

async function* iterateNamed(named: string, parts: TrialEventParts): AsyncGenerator<OwnHistory> {
  const id = await findEvent(named, parts.tables);
  if (id !== undefined) return yield* keepOwn(await loadEventHistory(id, parts));
  const { subject } = await new NameResolver(parts.tables).resolve({ subject: named });
  yield* iterateHistories(resolveKnownSubject(subject, parts.tables), parts);
}

async function* iterateHistories(subject: string | undefined, parts: TrialEventParts): AsyncGenerator<OwnHistory> {
  let searched = 0;
  for await (const [, row] of iterateCandidates({ subject }, '', parts.tables)) {
    if (subject !== undefined && row.subject !== subject) continue;
    if (++searched > MAX_SEARCHED_EVENTS) return;
    yield* keepOwn(await loadEventHistory(row.eventId, parts));
  }
}

/** The text of a partner is only for the general that it was lent to. */
function keepOwn({ event, ...history }: EventHistory): OwnHistory[] {
  return event === undefined || isFromOtherOrg(event) ? [] : [{ ...history, event }];
}
