import { plural } from '#lib/plural.ts';
import type { AlertEnding } from '../records/alert-ending.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../time.ts';

const VERBS: Readonly<Record<string, string>> = {
  revert: 'Merged the revert',
  merge: 'Merged',
  deployment: 'Deployed',
};

/** Returns the lines of an ending, for a thread, a prompt or a terminal. It escapes nothing. */
export function formatEnding(ending: AlertEnding, { hasUrls = true } = {}): string[] {
  const { startedAt, endedAt, hasPauses, diagnosis, suspect, changes, omitted } = ending;
  const start = formatMinute(startedAt);
  const formatTime = (at: number) => formatMinute(at).replace(start.slice(0, 11), '');
  const formatUrl = (url?: string) => (hasUrls && url ? ` ${url}` : '');
  return [
    `Fired ${hasPauses ? 'on and off ' : ''}for ${formatSpan(endedAt - startedAt)}, from ${start} to ${formatTime(endedAt)} UTC.`,
    diagnosis,
    suspect && `Suspect: ${suspect.name}${formatUrl(suspect.url)}`,
    changes.length > 0 ? 'Meanwhile, in this order:' : undefined,
    ...changes.map(
      ({ at, kind, name, title, url }) =>
        `${formatTime(at)} ${VERBS[kind] ?? kind} ${name}${title ? ` “${title}”` : ''}${formatUrl(url)}`,
    ),
    omitted === undefined ? undefined : `Not listed: ${plural(omitted, 'more change')}.`,
  ].filter((line) => line !== undefined);
}

function formatMinute(at: number): string {
  return new Date(at).toISOString().slice(0, 16).replace('T', ' ');
}

function formatSpan(ms: number): string {
  if (ms < MINUTE_MS) return 'less than a minute';
  if (ms < 2 * HOUR_MS) return `${Math.round(ms / MINUTE_MS)} min`;
  return ms < 2 * DAY_MS ? `${Math.round((10 * ms) / HOUR_MS) / 10} h` : `${Math.round(ms / DAY_MS)} days`;
}
