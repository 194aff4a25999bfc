import type { RunGeneralRequest, StartedGeneral } from '#protocols/api/run-general.ts';
import type { GeneralDefinition } from '#protocols/definitions/definitions.ts';
import { CAMPAIGN_RULE } from '#protocols/display/campaign-rules.ts';
import { MeshError } from '#protocols/errors.ts';
import { buildEventId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { findNearest } from '#protocols/settings/nearest.ts';
import { timestamp } from '#protocols/time.ts';
import type { RouteSource } from '#roles/orchestrator/routing/definitions/route-source.ts';
import { createScheduleEvent } from '#roles/orchestrator/routing/definitions/when.ts';
import { appendSettledEvent, buildCampaignEvent } from '#roles/orchestrator/schedules/campaign-event.ts';
import { isRepositoryPaused } from '#roles/policy/definitions/pause.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { resolveKnownName } from '#roles/replica/tables/repository-names.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { SelectionParts } from './select.ts';
import { selectRepositories, startsCampaigns } from './select.ts';

interface RunGeneralParts extends SelectionParts {
  readonly self: NodeCard;
  readonly routes: RouteSource;
  readonly journal: Pick<Journal, 'append'>;
  readonly runtime: Pick<Runtime, 'wall' | 'ulid'>;
}

/** Starts a scheduled or manual general once. @throws MeshError `not-found`, `usage` */
export async function runGeneral(request: RunGeneralRequest, parts: RunGeneralParts): Promise<StartedGeneral> {
  const { self, routes, runtime, tables } = parts;
  const { repositories: named, by: actor = 'operator' } = request;
  if (!self.roles.includes('orchestrator'))
    throw usageError(`${self.name} is not an orchestrator`, 'Run this command on one: see `mindmesh peers`.');
  const general = findGeneral(request.general, routes);
  if (!startsCampaigns(general)) return fireSchedule(general, named, parts);
  const connected = await selectRepositories(general, named, parts);
  const id = buildEventId('campaign', runtime.ulid());
  const event = buildCampaignEvent(general, connected, { id, org: self.org, actor, time: runtime.wall() });
  const { repositories, omitted, caveat } = event.data.campaign;
  const paused = repositories.filter((name) =>
    isRepositoryPaused(routes.current(), [name, resolveKnownName(name, tables)]),
  );
  if (paused.length === repositories.length)
    throw usageError('all matching repositories are paused', 'Remove them from `paused` in routes.yaml, and apply it.');
  await appendSettledEvent(event, CAMPAIGN_RULE, parts);
  return { eventId: id, general: general.manifest.name, repositories, paused, omitted, caveat };
}

function findGeneral(name: string, routes: RouteSource): GeneralDefinition {
  const { generals } = routes.current();
  const general = generals.get(name.replace(/\.md$/, ''));
  if (general !== undefined) return general;
  const nearest = findNearest(name.replace(/^.*\/|\.md$/g, ''), [...generals.keys()]);
  const fix = nearest ? `Did you mean ${nearest}?` : 'Apply its file with `mindmesh apply DIR`, then pass its name.';
  throw new MeshError('not-found', { what: 'Markdown general', id: name }, { fix });
}

/** The event is that of the current minute, so that nodes of all versions treat it as scheduled. */
async function fireSchedule(
  general: GeneralDefinition,
  named: readonly string[],
  { self, journal, tables, runtime }: RunGeneralParts,
): Promise<StartedGeneral> {
  const { name } = general.manifest;
  const event = createScheduleEvent(general, self.org, runtime.wall());
  if (event === undefined)
    throw usageError(
      `${name} is started by events`,
      'Give it a schedule or `when: manual`, or try it on an event with `mindmesh generals try FILE`.',
    );
  if (named.length > 0)
    throw usageError(
      `the schedule of ${name} is not about repositories`,
      'Omit them, or add when.repositories to its file.',
    );
  if (getRow(tables, 'ids', event.id) !== undefined)
    throw usageError(`${name} has already started in this minute`, `See \`mindmesh explain ${event.id}\`.`);
  await journal.append({ type: 'event', at: timestamp(runtime), event });
  return { eventId: event.id, general: name };
}

function usageError(problem: string, fix: string): MeshError {
  return new MeshError('usage', { problem }, { fix });
}
