import { effectKey } from '#protocols/effects/effects.ts';
import { compareText } from '#protocols/ids.ts';
import { type TableOp, tableKey } from '#roles/ports/store/tables.ts';
import { PULL_REQUEST_EFFECT } from '#roles/replica/tables/developed-pulls.ts';
import { isNewerRecord } from '#roles/replica/tables/nodes.ts';
import { byType, type EntryOf, type Projection, put, type RowReader } from '#roles/replica/tables/projection.ts';
import type { Row } from '#roles/replica/tables/rows.ts';

/**
 * Issue texts whose development has started. If two owners in a partition both decided, the oldest decision wins. Also
 * maps each possible pull request to its issue, so that this is known before the pull request exists.
 */
export const DEVELOPMENTS: Projection = {
  name: 'developments',
  version: 4,
  tables: ['developments', 'developed_pulls'],
  // A started development stays started.
  keeps: () => true,
  project: byType({
    distribution: projectDistribution,
    'code-generation': projectGeneration,
  }),
};

/** Begins with the subject and ends with the hash. @param round number of earlier developments of the text */
export function developmentKey(subject: string, textHash: string, round = 0): string {
  return round === 0 ? tableKey(subject, textHash) : tableKey(subject, String(round), textHash);
}

function projectDistribution({ record, position }: EntryOf<'distribution'>, rows: RowReader): readonly TableOp[] {
  const { development, subject, eventId, at, slots } = record;
  if (development === undefined) return [];
  const { textHash, round } = development;
  const key = developmentKey(subject, textHash, round);
  const known = rows.get('developments', key);
  const isOlder = known === undefined || isNewerRecord(known, known.at, { ...position, at });
  return [
    ...(isOlder ? [put('developments', key, { ...position, at, eventId })] : []),
    ...slots.map(({ slot }) =>
      putDevelopedPull(effectKey(eventId, slot, PULL_REQUEST_EFFECT), { subject, textHash }, rows),
    ),
  ];
}

/**
 * The same pull request may later be built from another text of the issue. No decision mentions that if an operator's
 * retry caused it.
 */
function projectGeneration({ record, position }: EntryOf<'code-generation'>, rows: RowReader): readonly TableOp[] {
  const { generationId, conversationId: subject, textHash, at } = record;
  const latest = rows.get('developed_pulls', generationId)?.said;
  if (textHash === undefined || !isNewerRecord(position, at, latest)) return [];
  return [put('developed_pulls', generationId, { subject, textHash, said: { ...position, at } })];
}

/** One event starts one development. If two nodes disagree, every node makes the same choice. */
function putDevelopedPull(key: string, row: Row<'developed_pulls'>, rows: RowReader): TableOp {
  const known = rows.get('developed_pulls', key);
  if (known?.said !== undefined) return put('developed_pulls', key, known);
  const isFirst = known === undefined || compareText(JSON.stringify(row), JSON.stringify(known)) < 0;
  return put('developed_pulls', key, isFirst ? row : known);
}
