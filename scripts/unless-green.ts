// npm run unless-green -- SCRIPT [ARG...]: runs an npm script of tests, unless it has passed on this machine with
// exactly the same inputs.
import { execFileSync, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import { cached, keepNewest } from './cached.ts';
import { GREEN_FILES_VARIABLE } from './green-files.ts';

/** What only people, other tests and GitHub read; every other file counts. */
const UNREAD = ['docs/', 'README.md', 'CONTRIBUTING.md', 'bench/', '.github/'];
/** Follows the manual, as a new user would, and calls benchmarks. */
const READS_ALL = 'test:host';
const KEPT = 8;

const [script, ...args] = process.argv.slice(2);
if (script === undefined) {
  process.stderr.write('usage: npm run unless-green -- SCRIPT [ARG...]\n');
  process.exitCode = 2;
} else {
  process.exitCode = await runUnlessGreen(script, args);
}

async function runUnlessGreen(script: string, args: readonly string[]): Promise<number> {
  const name = [script, ...args].join(' ');
  const kind = `green-${name.replaceAll(/\W+/g, '-')}`;
  const inputs = inputsOf(script);
  const shared = inputs.filter((file) => !file.endsWith('.test.ts'));
  const greenFiles = await cached(`files-${kind}`, [process.version, release(), hashOf(shared)], () => undefined);
  const env = { ...process.env, [GREEN_FILES_VARIABLE]: greenFiles };
  let code: number | undefined;
  try {
    await cached(kind, [process.version, release(), hashOf(inputs)], () => {
      const { status } = spawnSync('npm', ['run', script, '--', ...args], { stdio: 'inherit', env });
      code = status ?? 1;
      // A folder that is not filled is not kept, so a failed suite runs again.
      if (code !== 0) throw new Error(`${name} failed`);
    });
  } catch (error) {
    if (code === undefined) throw error;
    return code;
  }
  for (const each of [kind, `files-${kind}`]) keepNewest(each, KEPT);
  if (code === undefined) {
    process.stdout.write(`unless-green: left out ${name}, which passed here with exactly these inputs\n`);
  }
  return 0;
}

/** Includes files that are not committed yet. */
function inputsOf(script: string): readonly string[] {
  const unread = script === READS_ALL ? [] : UNREAD;
  const own = `test/${script.replace('test:', '')}/`;
  const isOthersTest = (file: string) => file.endsWith('.test.ts') && !file.startsWith(own);
  const listed = execFileSync('git', ['ls-files', '-co', '--exclude-standard', '-z'], { encoding: 'utf8' });
  const files = listed.split('\0').filter((file) => file !== '' && existsSync(file));
  return files.filter((file) => !isOthersTest(file) && !unread.some((path) => file.startsWith(path))).sort();
}

function hashOf(files: readonly string[]): string {
  const hash = createHash('sha256');
  for (const file of files) hash.update(`${file}\0`).update(createHash('sha256').update(readFileSync(file)).digest());
  return hash.digest('hex');
}
