import type { Remedy } from '#protocols/api/operator.ts';

/** compat: 0.2.0. Its concerns have no `remedy`, only the command in their fix. */
export function parseLegacyRemedy(fix: string): Remedy | undefined {
  if (fix.includes('`mindmesh dlq retry --cause ID`')) return { action: 'retry-dead-letters' };
  const subject = /`mindmesh dlq retry (\S+\/\S+#\d+)`/.exec(fix)?.[1];
  if (subject !== undefined) return { action: 'retry-review', target: subject };
  const eventId = /`mindmesh dlq retry ([\w-]+:[\w.:@#/-]+)`/.exec(fix)?.[1];
  return eventId === undefined ? undefined : { action: 'resolve-dead-letter', target: eventId };
}
