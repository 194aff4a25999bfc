import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Area, areaBreaks, storedBreaks } from './area.ts';
import { AREAS, type AreaName } from './surface.ts';

interface Removal {
  readonly id: string;
  readonly area: AreaName;
  /** Names that lead to the removed part. */
  readonly path: readonly string[];
  readonly said: readonly string[];
}

const REMOVALS: readonly Removal[] = [
  {
    id: 'a flag',
    area: 'commands',
    path: ['input', 'events', 'fields', '--limit?'],
    said: ['commands: events.--limit: removed'],
  },
  {
    id: 'a key',
    area: 'configuration',
    path: ['input', 'mesh', 'fields', 'join?'],
    said: ['configuration: mesh.join: removed'],
  },
  {
    id: 'a field of an answer',
    area: 'routes',
    path: ['output', 'aggregator POST /webhook/github', 'fields', '202 application/json', 'fields', 'event_id?'],
    said: ['routes: aggregator POST /webhook/github.202 application/json.event_id: removed'],
  },
  {
    id: 'a field of a request',
    area: 'routes',
    path: ['input', 'orchestrator POST /distribute', 'fields', 'body application/json', 'fields', 'llm_generals?'],
    said: ['routes: orchestrator POST /distribute.body application/json.llm_generals: removed'],
  },
  {
    id: 'a metric',
    area: 'metrics',
    path: ['facts', 'mindmesh_effects_total'],
    said: ['metrics: mindmesh_effects_total: removed'],
  },
  {
    id: 'a field of a record',
    area: 'records',
    path: ['wire', 'done', 'fields', 'attempt'],
    said: ['records: done.attempt: removed'],
  },
];

for (const { id, area, path, said } of REMOVALS) {
  test(`surface / planted / the removal of ${id} is reported`, async () => {
    const released = await AREAS[area]();
    assert.deepEqual(areaBreaks(area, released, without(released, path)), said);
  });
}

test('surface / planted / stored records may gain a type, but not lose a field', () => {
  const records = AREAS.records();
  assert.deepEqual(storedBreaks('records', without(records, ['wire', 'done']), records), []);
  assert.deepEqual(storedBreaks('records', records, without(records, ['wire', 'done', 'fields', 'attempt'])), [
    'records: done.attempt: removed',
  ]);
});

function without(area: Area, path: readonly string[]): Area {
  const copy = structuredClone(area);
  const last = path.at(-1) ?? '';
  let at = copy as Record<string, unknown>;
  for (const name of path.slice(0, -1)) at = at[name] as Record<string, unknown>;
  assert.ok(last in at, `there is no ${path.join(' / ')}`);
  delete at[last];
  return copy;
}
