import { MeshError } from '#protocols/errors.ts';
import type { Database, Sublevels } from './tables.ts';

/**
 * A change of the layout. It writes to new sublevels and syncs its last batch. Obsolete data is deleted one release
 * later, so that the previous release can still be started.
 */
export interface Migration {
  readonly from: number;
  readonly to: number;
  run(db: Database): Promise<void>;
}

/** Empty, because every release has the current layout. */
export const MIGRATIONS: readonly Migration[] = [];
/** Version of the layout. Version 1 had one row per record instead of one per commit group, and was never released. */
export const SCHEMA = 2;

export const SCHEMA_KEY = 'schema';

export interface MigrateParts {
  readonly db: Database;
  readonly sublevels: Sublevels;
}

/**
 * Migrates a store to the current layout and returns the steps taken.
 * @throws MeshError `store-newer`, `store-damaged`, `data-dir-unusable`.
 */
export async function migrate(
  dir: string,
  { db, sublevels }: MigrateParts,
  migrations: readonly Migration[] = MIGRATIONS,
  target = SCHEMA,
): Promise<readonly Migration[]> {
  const found = await readOrInitSchema(dir, { db, sublevels }, target);
  const steps = planMigrations(dir, found, migrations, target);
  for (const step of steps) {
    await step.run(db);
    await writeSchema({ db, sublevels }, step.to);
  }
  return steps;
}

/**
 * Returns the steps from one version to another.
 * @throws MeshError `store-newer`, or `data-dir-unusable` if a step is missing.
 */
export function planMigrations(
  dir: string,
  found: number,
  migrations: readonly Migration[],
  target: number,
): readonly Migration[] {
  if (found > target) throw new MeshError('store-newer', { dir, found, known: target });
  const steps: Migration[] = [];
  for (let version = found; version < target; version = steps.at(-1)?.to ?? target) {
    const step = migrations.find(({ from }) => from === version);
    if (step === undefined) throw tooOldError(dir, found);
    steps.push(step);
  }
  return steps;
}

function tooOldError(dir: string, found: number): MeshError {
  const problem = `the store has schema version ${found}, which this version of mindmesh can no longer migrate`;
  const fix =
    'Start release 17d5b54b once to migrate the store, or move the directory aside: the node then fetches the logs from its peers.';
  return new MeshError('data-dir-unusable', { dir, problem }, { fix });
}

/** Writes the version of a new store. A store with rows but without a version was not written by any release. */
async function readOrInitSchema(dir: string, parts: MigrateParts, target: number): Promise<number> {
  const found = parts.sublevels.meta.getSync(SCHEMA_KEY);
  if (typeof found === 'number') return found;
  const [first] = await parts.db.keys({ limit: 1 }).all();
  if (found !== undefined || first !== undefined) {
    throw new MeshError('store-damaged', { dir, problem: 'the schema version is missing' });
  }
  await writeSchema(parts, target);
  return target;
}

async function writeSchema({ db, sublevels }: MigrateParts, version: number): Promise<void> {
  await db.batch().put(SCHEMA_KEY, version, { sublevel: sublevels.meta, valueEncoding: 'json' }).write({ sync: true });
}
