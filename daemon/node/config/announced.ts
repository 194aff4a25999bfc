import { parseLeniently } from '#protocols/settings/parse-leniently.ts';
import { setAtPath } from '#protocols/settings/tree.ts';
import { type FileRule, nameRules, SELF } from '#protocols/work/route.ts';
import { type Settings, SettingsSchema } from './config.ts';
import { listSettableKeys } from './keys.ts';
import type { SettingSources } from './merge.ts';
import { buildConfigRows } from './view.ts';

/** Values by dotted key, in the notation of the file. */
export type AnnouncedValues = Readonly<Record<string, unknown>>;

/** Of the announced values and `reviews`, as JSON. A presence also needs space for a set's defaults, and for health. */
export const MAX_ANNOUNCED_BYTES = 20 * 1024;

/** The other keys of `approvals` only grant something, so they stay each node's own. */
const ANNOUNCED_KEY = /^(?:routes$|routing\.|model\.budgets\.|approvals\.(?:wanted|by|never)$)/;

/**
 * Returns what an orchestrator with these settings announces (T16).
 * @param sources omits the defaults. Absent: every key counts as set
 */
export function selectAnnouncedValues(settings: Settings, sources?: SettingSources): AnnouncedValues {
  // A route without a name is named after its position, which changes if others are omitted.
  const routes = settings.routes.every(isInheritable)
    ? settings.routes
    : nameRules(settings.routes).filter(isInheritable);
  const rows = buildConfigRows(settings, new Map())
    .filter(({ key }) => ANNOUNCED_KEY.test(key) && key !== 'routes' && sources?.get(key)?.from !== 'default')
    .map(({ key, value }) => [key, value]);
  return { ...Object.fromEntries(rows), ...(routes.length > 0 && { routes }) };
}

/** Each orchestrator decides for itself what it sends to partners, and what it starts on a schedule. */
function isInheritable({ schedule, orgs = [], alsoAsk = [] }: FileRule): boolean {
  return schedule === undefined && alsoAsk.length === 0 && orgs.every((org) => org === SELF);
}

const AnnouncedSchema = SettingsSchema.pick({ routes: true, routing: true, approvals: true, model: true });

/** What one orchestrator announces. Keys that it does not announce have their defaults. */
export interface Announcement extends Pick<Settings, 'routes' | 'routing' | 'approvals'> {
  /** Name of the orchestrator. */
  readonly node: string;
  readonly values: AnnouncedValues;
  readonly budgets: Settings['model']['budgets'];
}

/** Drops the keys of a later version, and whatever an orchestrator may not announce. */
export function parseAnnouncement(node: string, announced: AnnouncedValues): Announcement {
  const known = listSettableKeys().filter(({ key }) => ANNOUNCED_KEY.test(key) && key in announced);
  const entries = known.map(({ key }) => [key, announced[key]] as const);
  const document: Record<string, unknown> = {};
  for (const [key, value] of entries) setAtPath(document, key.split('.'), value);
  const { routes, routing, approvals, model } = parseLeniently(AnnouncedSchema, document);
  const values = Object.fromEntries(entries);
  return { node, values, routes: routes.filter(isInheritable), routing, approvals, budgets: model.budgets };
}
