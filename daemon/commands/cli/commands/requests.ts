import type { EventsQuery } from '#protocols/api/operator.ts';
import type { ListQuery } from '#protocols/api/operator-api.ts';
import type { DeadLetterSelection } from '#protocols/api/work.ts';
import { KINDS, SEVERITIES } from '#protocols/events/event-constants.ts';
import { resolveGeneralName } from '#protocols/generals.ts';
import { DAY_MS } from '#protocols/time.ts';
import { findFirstDay } from '#protocols/work/period.ts';
import { type Args, getString, isOn, usageError } from '../args.ts';
import type { OperatorClient } from '../client/client.ts';
import type { Terminal } from '../terminal.ts';

/** Builds requests to the operator API from command-line arguments. */

/** Returns the options and operands of these names that were given, as text: the API decodes them. */
export function pickArgs(args: Args, ...names: readonly string[]): Readonly<Record<string, string>> {
  const texts = names.flatMap((name) => {
    const text = getString(args, name);
    return text === undefined ? [] : [[name, text] as const];
  });
  return Object.fromEntries(texts);
}

/** `review` is enough for `review-general`. */
export function parseGeneralFilter(args: Args): { readonly general?: string } {
  const name = getString(args, 'general');
  return name === undefined ? {} : { general: resolveGeneralName(name) };
}

/** An event id or a suffix of it, and a slot if one was given. */
export function parseSlotRef(args: Args): { readonly id: string; readonly slot?: string } {
  return { id: getString(args, 'event') ?? '', ...pickArgs(args, 'slot') };
}

export function parseDeadLetterSelection(args: Args): DeadLetterSelection {
  return { ...pickArgs(args, 'cause'), ...parseGeneralFilter(args) };
}

export function parseEventsQuery(args: Args): EventsQuery {
  const kind = KINDS.find((each) => each === getString(args, 'kind'));
  return { kind, ...pickArgs(args, 'repository', 'subject', 'state') };
}

export async function parseSearchQuery(args: Args): Promise<ListQuery<'events'>> {
  const severity = SEVERITIES.find((each) => each === getString(args, 'severity'));
  return {
    ...parseEventsQuery(args),
    ...(hidesRoutineEvents(args) && { all: false }),
    ...pickArgs(args, 'search', 'person'),
    severity,
    ...(await parseSince(args)),
    ...(isOn(args, 'all') && { all: true }),
  };
}

/** Programs get every event, as released. So does a filter that could be asking for a routine one. */
function hidesRoutineEvents(args: Args): boolean {
  const isTable = ['table', 'wide'].includes(getString(args, 'output') ?? 'table');
  return isTable && !isOn(args, 'all') && Object.keys(pickArgs(args, 'kind', 'subject', 'state')).length === 0;
}

/** Says that a repository has no events at all, or else how to list those that the table omits. */
export async function noteMissingEvents(client: OperatorClient, args: Args, isEmpty: boolean): Promise<string> {
  const repository = getString(args, 'repository');
  if (isEmpty && repository && (await client.page('events', { repository, limit: 1 })).items.length === 0)
    return `No event of a repository ${repository} is known. The dashboard lists the connected ones.\n`;
  return hidesRoutineEvents(args) ? 'Add --all to include housekeeping and events caused by the mesh itself.\n' : '';
}

/** Who is recorded as the actor: `--by`, else the user who runs the command. */
export function resolveActor(args: Args, { env }: Pick<Terminal, 'env'>): { readonly by?: string } {
  const by = getString(args, 'by') ?? env.USER ?? env.LOGNAME;
  return by === undefined || by === '' ? {} : { by };
}

/** `--wait 30s` as milliseconds. @throws MeshError `usage` */
export async function parseWait(args: Args, fallback: string): Promise<number> {
  const text = getString(args, 'wait') ?? fallback;
  const { parseDuration } = await import('#protocols/settings/units.ts');
  const ms = text === '0' ? 0 : parseDuration(text);
  if (ms === undefined) throw usageError(`--wait takes a duration like 30s or 10m, not ${text}`);
  return ms;
}

/** `--since 2h` as wall-clock milliseconds. @throws MeshError `usage` */
export async function parseSince(args: Args): Promise<{ readonly since?: number }> {
  const text = getString(args, 'since');
  if (text === undefined) return {};
  // Loaded only here, because few commands need it.
  const { parseDuration } = await import('#protocols/settings/units.ts');
  const ms = parseDuration(text);
  if (ms === undefined) throw usageError(`--since takes a duration like 2h or 7d, not ${text}`);
  return { since: Math.max(0, Date.now() - ms) };
}

/** `--since` as a UTC date. Takes a date, or a duration: `7d` is today and the six days before. */
export async function parseSinceDay(args: Args): Promise<string | undefined> {
  const text = getString(args, 'since');
  if (text === undefined || (/^\d{4}-\d{2}-\d{2}$/.test(text) && !Number.isNaN(Date.parse(text)))) return text;
  const { parseDuration } = await import('#protocols/settings/units.ts');
  const ms = parseDuration(text);
  if (ms === undefined) throw usageError(`--since takes a date like 2026-11-01 or a duration like 7d, not ${text}`);
  return findFirstDay(Date.now(), ms / DAY_MS);
}
