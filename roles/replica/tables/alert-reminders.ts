// A silenced alert never reports its end. Only the absence of its reminders shows that it may be over.

import { HOUR_MS } from '#protocols/time.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { byType, type Projection, put, remove } from './projection.ts';
import { getRow, rangeRows } from './rows.ts';

export const REMINDER_LIMITS = {
  /** At most one reminder of a group is recorded in this time. */
  pauseMs: 6 * HOUR_MS,
  /** Allows for a daily reminder that is late. Alertmanager and Grafana send one every four hours by default. */
  silenceMs: 26 * HOUR_MS,
} as const;

export const ALERT_REMINDERS: Projection = {
  name: 'alert-reminders',
  version: 1,
  tables: ['alert_reminders'],
  keeps: () => true,
  expire: async ({ cutoff, now, tables, replica }) => {
    const isOld = (at = now) => at <= cutoff && now - at > REMINDER_LIMITS.silenceMs;
    const old = (await rangeRows(tables, 'alert_reminders')).filter(([, at]) => isOld(at));
    if (old.length === 0) return;
    await replica.note([], (rows) =>
      old.flatMap(([key]) => (isOld(rows.get('alert_reminders', key)) ? [remove('alert_reminders', key)] : [])),
    );
  },
  project: byType({
    outcomes: ({ record: { reminded, at } }, rows) =>
      reminded !== undefined && at > (rows.get('alert_reminders', reminded) ?? 0)
        ? [put('alert_reminders', reminded, at)]
        : [],
  }),
};

/** Returns the time of the last notification or recorded reminder of a group; undefined unless it fired then. */
export function findLastReport(subject: string, tables: Pick<Tables, 'get'>): number | undefined {
  const group = getRow(tables, 'alert_groups', subject);
  return group?.alerts?.on.length ? Math.max(group.at, getRow(tables, 'alert_reminders', subject) ?? 0) : undefined;
}

/** True if a group has reported neither its end nor, for a long time, that it still fires. */
export function isUnreported(subject: string, now: number, tables: Pick<Tables, 'get'>): boolean {
  return now - (findLastReport(subject, tables) ?? now) > REMINDER_LIMITS.silenceMs;
}
