// npm run torture [-- ingest | sessions] [--full] [--events N] [--kills N] [--rate N] [--seed N] [--json] [--keep]
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { withUsage } from '../../scripts/shared/with-usage.ts';
import { runIngest } from './ingest-run.ts';
import { isBroken } from './judge.ts';
import { runMesh } from './mesh-run.ts';
import { runSessions } from './sessions/run.ts';

/** Sizes of a short run, as in CI, and of a full one, by which the promises are judged. Rates are posts per second. */
const SIZES = {
  mesh: { short: { events: 1_000, kills: 12, rate: 20 }, full: { events: 10_000, kills: 110, rate: 10 } },
  ingest: { short: { events: 0, kills: 10, rate: 0 }, full: { events: 0, kills: 1_000, rate: 0 } },
  sessions: { short: { events: 0, kills: 10, rate: 0 }, full: { events: 0, kills: 1_000, rate: 0 } },
} as const;
type Case = keyof typeof SIZES;

const USAGE = `usage: npm run torture [-- CASE] [--full] [--events N] [--kills N] [--rate N] [--seed N] [--json] [--keep]

  mesh      five daemons behind a chaos proxy, killed while events flow and tasks write outside (the default)
  ingest    one daemon, killed while it takes in, everything unsynced taken away each time
  sessions  one general, killed with at least ten sessions in the middle of a turn

  --full    the sizes of the promise: ${JSON.stringify(SIZES.mesh.full)}, the others ${SIZES.ingest.full.kills} kills`;

/** Common result of all cases. */
interface Report {
  readonly events: number;
  readonly kills: number;
  readonly lost: number;
  readonly doubled: number;
  readonly caughtUpMs: number;
  readonly details: Readonly<Record<string, unknown>>;
  /** Stories of a few affected events. */
  readonly suspects: readonly string[];
}

const RUNS: Record<Case, (options: Parameters<typeof runMesh>[0]) => Promise<Report>> = {
  mesh: runMesh,
  ingest: runIngest,
  sessions: runSessions,
};

process.exitCode = await withUsage(USAGE, () => main(process.argv.slice(2)));

async function main(args: string[]): Promise<number> {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      full: { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
      keep: { type: 'boolean', default: false },
      'no-effects': { type: 'boolean', default: false },
      events: { type: 'string' },
      kills: { type: 'string' },
      rate: { type: 'string' },
      seed: { type: 'string' },
    },
  });
  const [name = 'mesh', ...rest] = positionals;
  if (!isCase(name) || rest.length > 0) {
    say(USAGE);
    return 2;
  }
  const size = SIZES[name][values.full ? 'full' : 'short'];
  const number = (text: string | undefined, fallback: number) => (text === undefined ? fallback : Number(text));
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-torture-'));
  const launcher = await releasedDaemon();
  const options = {
    dir,
    launcher,
    seed: number(values.seed, Date.now() % 1_000_000),
    events: number(values.events, size.events),
    kills: number(values.kills, size.kills),
    rate: number(values.rate, size.rate),
    effects: !values['no-effects'],
    tell: say,
  };
  say(`torture: ${name}, seed ${options.seed}, in ${dir}`);
  return finish(await RUNS[name](options), { dir, full: values.full, json: values.json, keep: values.keep });
}

function isCase(name: string): name is Case {
  return Object.hasOwn(SIZES, name);
}

interface Ending {
  readonly dir: string;
  readonly full: boolean;
  readonly json: boolean;
  readonly keep: boolean;
}

async function finish({ details, suspects, ...report }: Report, { dir, full, json, keep }: Ending): Promise<number> {
  const broken = isBroken(report, { full });
  say(`torture: ${JSON.stringify(details)}`);
  for (const story of suspects) say(story);
  if (broken || keep) say(`torture: everything is kept in ${dir}`);
  else await rm(dir, { recursive: true, force: true });
  const told = JSON.stringify(report);
  process.stdout.write(json ? `${told}\n` : `${broken ? 'BROKEN' : 'kept'}: ${told}\n`);
  return broken ? 1 : 0;
}

function say(line: string): void {
  process.stderr.write(`${line}\n`);
}
