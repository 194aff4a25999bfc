import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import type { ChangedPath } from '../../../context/gate/list-paths.ts';
import { classifyPath } from '../paths.ts';
import type { FactRule, LineFinding, NewLine } from './change.ts';

const MIGRATION =
  /(^|\/)(?:migrations?|migrate|alembic\/versions)\/(?:.+\/)?[^/]*\d[^/]*\.(?:sql|py|rb|ts|js|php)$|(^|\/)migrations\/\d[^/]*\/migration\.sql$/i;
/** Migrations that undo another one. */
const ROLLBACK = /(^|[._/-])(?:down|rollback|revert|undo)[._]/i;

/** Lines before the first statement of a migration. */
const PREAMBLE = /^\s*(?:import|from|require|use|const|module)\b/;

/** Finds new migrations that destroy data or have no test. */
export const findMigrationFacts: FactRule = ({ files, paths = [] }, lines) => {
  const migrations = files.filter(isMigration);
  const byDatabase = Map.groupBy(migrations, ({ path }) => databaseOf(path));
  const texts = new Map([...byDatabase].map(([name, same]) => [name, same.map(({ patch = '' }) => patch).join('\n')]));
  const all = migrations.flatMap((file) => findDataLoss(file, lines.of(file), texts.get(databaseOf(file.path)) ?? ''));
  // Each kind of database may have its own file for the same migration.
  const losses = all.filter(({ title }, at) => all.findIndex((each) => each.title === title) === at);
  const [first] = migrations;
  const hasTestChange = files.some(({ path, status }) => status !== 'removed' && classifyPath(path).has('test'));
  if (first === undefined || hasTestChange || !paths.some((path) => classifyPath(path).has('test'))) return losses;
  const line = lines.of(first).find(({ text }) => /^\s*\w/.test(text) && !PREAMBLE.test(text))?.line;
  if (line === undefined) return losses;
  const detail =
    'The repository has tests, but this change adds or changes none. Add a test that runs the migration on sample rows.';
  const title = 'Migration without a test';
  return [...losses, { kind: 'test', severity: 'low', title, detail, where: first.path, line }];
};

export function isMigration({ path, status }: ChangedPath): boolean {
  return status === 'added' && MIGRATION.test(path) && !ROLLBACK.test(path) && !classifyPath(path).has('test');
}

/** Returns the directory of a kind of database: `db/mysql/0.31/02.sql`, `db/migrations/7_users/migration.sql`. */
function databaseOf(path: string): string {
  return path.split('/').slice(0, -2).join('/');
}

const NAME = `["'\`[]?((?:\\w+["'\`\\]]?\\.["'\`[]?)?\\w+)`;
const TABLE_DROPPED = new RegExp(`^\\s*DROP\\s+TABLE\\s+(?:IF\\s+EXISTS\\s+)?${NAME}`, 'i');
const TABLE_ALTERED = new RegExp(`\\bALTER\\s+TABLE\\s+(?:IF\\s+EXISTS\\s+)?(?:ONLY\\s+)?${NAME}`, 'i');
const COLUMN_DROPPED = new RegExp(`\\bDROP\\s+COLUMN\\s+(?:IF\\s+EXISTS\\s+)?${NAME}`, 'i');

/** @param migrationSql text of all new migrations of the same database */
function findDataLoss({ path }: ChangedFile, added: readonly NewLine[], migrationSql: string): LineFinding[] {
  if (!path.endsWith('.sql')) return [];
  const up = added.slice(
    0,
    indexOrEnd(added, ({ text }) => /^\s*--.*\b(?:down|rollback)\b/i.test(text)),
  );
  let altered = '';
  return up.flatMap(({ text, line }): LineFinding[] => {
    altered = extractName(text, TABLE_ALTERED) ?? altered;
    const table = extractName(text, TABLE_DROPPED);
    const column = extractName(text, COLUMN_DROPPED);
    const [what, name] = table === undefined ? ['column', column] : ['table', table];
    if (
      name === undefined ||
      isCreatedHere(table ?? altered, migrationSql) ||
      (column && isAddedHere(column, migrationSql))
    )
      return [];
    const detail =
      'Running versions that still use it will fail, and a revert does not restore the data. Stop using it in an earlier release, and back up the data.';
    return [
      { severity: 'medium', title: `Destructive migration drops the ${what} \`${name}\``, detail, where: path, line },
    ];
  });
}

/** Returns the name without its schema and without quotes. */
function extractName(text: string, pattern: RegExp): string | undefined {
  return pattern.exec(text)?.[1]?.replace(/^.*\./, '').replace(/\W/g, '');
}

/** A table that the same change creates is not in use yet. SQLite alters a table by renaming a copy over it. */
function isCreatedHere(table: string, migrationSql: string): boolean {
  return new RegExp(
    `\\b(?:CREATE\\s[^;(]*\\b(?:TABLE|VIEW)\\s[^;(]*|RENAME\\s[^;]*\\bTO\\s[^;]*)\\b${table}\\b`,
    'i',
  ).test(migrationSql);
}

function isAddedHere(column: string, migrationSql: string): boolean {
  return new RegExp(`\\bADD\\s+(?:COLUMN\\s+)?[^;,(]*\\b${column}\\b`, 'i').test(migrationSql);
}

function indexOrEnd<T>(items: readonly T[], predicate: (item: T) => boolean): number {
  const at = items.findIndex(predicate);
  return at < 0 ? items.length : at;
}
