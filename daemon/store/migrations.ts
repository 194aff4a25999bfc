import { MeshError } from '../../protocols/errors.ts';
import type { Migration } from './migration.ts';
import { RECORDS_TO_SEGMENTS } from './records-to-segments.ts';
import type { Database, Sublevels } from './tables.ts';

/** Versions of the layout: 1 = one row for each record, 2 = one row for each commit group. */
export const MIGRATIONS: readonly Migration[] = [RECORDS_TO_SEGMENTS];
export const SCHEMA = 2;

export const SCHEMA_KEY = 'schema';

export interface MigrateParts {
  readonly db: Database;
  readonly sublevels: Sublevels;
}

/**
 * Migrates a store to the layout of this build and returns the steps taken.
 * @throws MeshError `store-newer`, `store-damaged`.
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
 * Returns the steps from one version to another. @throws MeshError `store-newer`, `store-damaged` if a step is missing.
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
    if (step === undefined)
      throw new MeshError('store-damaged', { dir, problem: `there is no migration from schema ${version}` });
    steps.push(step);
  }
  return steps;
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
