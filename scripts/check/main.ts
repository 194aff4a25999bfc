// npm run check: all checks of the source that do not run the product. Every step runs, so that one call shows all
// errors. npm run fix (--fix): formats the code and writes the generated files instead.
import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';
import { join, resolve } from 'node:path';

interface Step {
  readonly name: string;
  /** Arguments for Node. */
  readonly args: readonly string[];
}

const root = resolve(import.meta.dirname, '../..');
const packages = join(root, 'node_modules');
const biome = join(packages, '@biomejs/biome/bin/biome');

const checks: readonly Step[] = [
  { name: 'format and lint', args: [biome, 'check', '--error-on-warnings', '.'] },
  { name: 'types', args: [join(packages, 'typescript/bin/tsc'), '--noEmit', '-p', '.'] },
  {
    name: 'types of the dashboard',
    args: [join(packages, 'typescript/bin/tsc'), '--noEmit', '-p', 'daemon/web/dashboard/page'],
  },
  { name: 'unused code', args: [join(packages, 'knip/bin/knip.js'), '--no-progress'] },
  { name: 'layers', args: ['scripts/ci/run-tests.ts', 'test/layers.integration.test.ts'] },
  { name: 'rules and their tests', args: ['scripts/ci/run-tests.ts', 'test/unit/docs/rules.test.ts'] },
  ...findGenerators().map((file) => ({ name: `${file} is up to date`, args: [file, '--check'] })),
];

const fixes: readonly Step[] = [
  ...findGenerators().map((file) => ({ name: file, args: [file] })),
  { name: 'format and lint', args: [biome, 'check', '--write', '.'] },
];

const steps = process.argv.includes('--fix') ? fixes : checks;
const failed = steps.filter((step) => !passes(step));
console.log(failed.length === 0 ? 'check: passed' : `check: failed: ${failed.map(({ name }) => name).join(', ')}`);
process.exitCode = failed.length === 0 ? 0 : 1;

/**
 * Each generator writes files derived from the source, or from stored measurements. With `--check` it writes
 * nothing, and fails if they are out of date.
 */
function findGenerators(): string[] {
  return globSync(['scripts/generate/*.ts', 'bench/generate-*.ts'], { cwd: root }).sort();
}

function passes({ name, args }: Step): boolean {
  console.log(`check: ${name}`);
  return spawnSync(process.execPath, args, { cwd: root, stdio: 'inherit' }).status === 0;
}
