import { maxSatisfying, satisfies, valid } from 'semver';
import { parseJson } from '#lib/json.ts';
import type { InstallSession, StepResult } from '../../registries/session.ts';
import { PACKAGES_DIR } from '../../sandbox-args.ts';
import { describeFailure, type InstallOutcome } from '../ecosystem.ts';
import { fetchTools, OUTSIDE_REPOSITORY } from './npm.ts';
import type { RangePin } from './runtime-pins.ts';

export interface Runtime extends Pick<InstallOutcome, 'notes' | 'problems'> {
  /** Directory of the programs; undefined if nothing was fetched. */
  readonly bin?: string;
}

/** Each version takes about 120 MB of every sandbox's memory. */
const MAX_RUNTIMES = 4;
const BUN_VERSION = '1.5.0';
/** Major versions of npm, and the Node versions that they support. */
const NPM_RELEASES: readonly (readonly [version: string, node: string])[] = [
  ['11', '^20.17.0 || >=22.9.0'],
  ['10', '^18.17.0 || >=20.5.0'],
  ['9', '^14.17.0 || ^16.13.0 || >=18.0.0'],
  ['8', '^12.13.0 || ^14.15.0 || >=16'],
  ['7', '>=10'],
  ['6', '*'],
];
/** The baseline build is for processors without AVX2. */
const BUN_PACKAGES =
  process.arch === 'arm64' ? ['@oven/bun-linux-aarch64'] : ['@oven/bun-linux-x64', '@oven/bun-linux-x64-baseline'];
const NODE_PACKAGE = `node-linux-${process.arch}`;

/** Fetches Node and Bun from the npm registry into one installation, each version once. */
export class Runtimes {
  readonly #session: InstallSession;
  readonly #fetched = new Map<string, Runtime>();
  /** Results of commands that only read, which every package of a workspace would repeat. */
  readonly #queries = new Map<string, Promise<StepResult>>();

  constructor(session: InstallSession) {
    this.#session = session;
  }

  /** Fetches nothing if the sandbox's own Node satisfies the pin. */
  async provideNode(pin: RangePin | undefined): Promise<Runtime> {
    if (pin === undefined) return {};
    const own = await this.#readVersion('node');
    if (pin.range !== undefined && satisfies(own, pin.range)) return {};
    const version = await this.#resolve(NODE_PACKAGE, pin.range);
    const runtime =
      typeof version === 'string'
        ? await this.#once(`node-${version}`, (prefix) => this.#fetchNode(version, prefix))
        : version;
    if (runtime.bin === undefined) return explainMismatch('Node', pin, own, runtime);
    return { ...runtime, notes: [`The tests run with Node ${version}, because ${pin.path} requires ${pin.version}.`] };
  }

  async provideBun(pin: RangePin | undefined): Promise<Runtime> {
    const fetch = (version: string) => this.#once(`bun-${version}`, (prefix) => this.#fetchBun(version, prefix));
    if (pin === undefined || (pin.range !== undefined && satisfies(BUN_VERSION, pin.range))) {
      const { bin, notes = [], problems = [] } = await fetch(BUN_VERSION);
      return { bin, problems: [...problems, ...notes] };
    }
    const version = await this.#resolve('bun', pin.range);
    const pinned = typeof version === 'string' ? await fetch(version) : version;
    if (pinned.bin !== undefined) return pinned;
    const fallback = await this.provideBun(undefined);
    return fallback.bin === undefined ? fallback : { ...fallback, ...explainMismatch('Bun', pin, BUN_VERSION, pinned) };
  }

  /** Returns the newest version in the range, or why there is none. */
  async #resolve(name: string, range: string | undefined): Promise<string | Runtime> {
    if (range === undefined) return { notes: ['That is no known version.'] };
    const exact = valid(range);
    if (exact !== null) return exact;
    const argv = [
      'npm',
      'view',
      name,
      'versions',
      '--json',
      '--loglevel=error',
      '--fetch-retries=0',
      '--cache=/tmp/npm',
    ];
    const listed = await this.#query(argv);
    if (!listed.ok) return toFailure(`npm view ${name}`, listed);
    const versions = [parseJson(listed.output)].flat().flatMap((each) => valid(String(each)) ?? []);
    // Node's odd major versions have no long-term support, and many packages reject them.
    const preferred = versions.filter((version) => /^\d*[02468]\./.test(version));
    const version = (name === NODE_PACKAGE && maxSatisfying(preferred, range)) || maxSatisfying(versions, range);
    return version ?? { notes: [`The registry has no such version of ${name}.`] };
  }

  async #once(name: string, fetch: (prefix: string) => Promise<Runtime>): Promise<Runtime> {
    const known = this.#fetched.get(name);
    if (known !== undefined) return known;
    if (this.#fetched.size >= MAX_RUNTIMES) return { notes: [`At most ${MAX_RUNTIMES} runtimes are fetched.`] };
    const prefix = `${PACKAGES_DIR}/${name}`;
    const runtime = await fetch(prefix);
    // Headers and manuals would be copied for every command.
    const unused =
      runtime.bin === undefined ? '"$0"' : '"$0"/node_modules/node-*/include "$0"/node_modules/node-*/share';
    await this.#session.run(['sh', '-c', `rm -rf ${unused}`, prefix]);
    this.#fetched.set(name, runtime);
    return runtime;
  }

  async #fetchNode(version: string, prefix: string): Promise<Runtime> {
    this.#session.report(`fetching Node ${version}`);
    const fitting = NPM_RELEASES.filter(([, node]) => satisfies(version, node)).map(([major]) => major);
    const ownNpm = await this.#readVersion('npm');
    const npm = fitting.some((major) => satisfies(ownNpm, major)) ? [] : [`npm@${fitting[0]}`];
    const name = `${NODE_PACKAGE}@${version}`;
    const fetched = await fetchTools(this.#session, prefix, ['--ignore-scripts', name, ...npm]);
    if (!fetched.ok) return toFailure(`npm install ${name}`, fetched);
    const bin = `${prefix}/node_modules/.bin`;
    const started = await this.#session.run([`${bin}/node`, '--version']);
    return started.ok ? { bin } : toFailure('node --version', started);
  }

  async #fetchBun(version: string, prefix: string): Promise<Runtime> {
    this.#session.report(`fetching Bun ${version}`);
    const link = 'mkdir -p "$0" && ln -sf "$1" "$0/bun" && ln -sf "$1" "$0/bunx" && "$0/bun" --version';
    const bin = `${prefix}/bin`;
    const failures: Runtime[] = [];
    for (const name of BUN_PACKAGES) {
      const fetched = await fetchTools(this.#session, prefix, ['--ignore-scripts', `${name}@${version}`]);
      const program = `${prefix}/node_modules/${name}/bin/bun`;
      const result = fetched.ok ? await this.#session.run(['sh', '-c', link, bin, program]) : fetched;
      if (result.ok) return { bin };
      failures.push(toFailure(fetched.ok ? 'bun --version' : `npm install ${name}@${version}`, result));
    }
    return failures[0] ?? {};
  }

  #query(argv: readonly string[]): Promise<StepResult> {
    return this.#queries.getOrInsertComputed(argv.join(' '), () =>
      this.#session.run(argv, { folder: OUTSIDE_REPOSITORY }),
    );
  }

  async #readVersion(program: string): Promise<string> {
    const { output } = await this.#query([program, '--version']);
    return /^v?(\d+\.\d+\.\d+)$/m.exec(output)?.[1] ?? 'of an unknown version';
  }
}

/** An outage is a problem, so that the installation is not cached without its runtime. */
function toFailure(command: string, result: StepResult): Runtime {
  const text = describeFailure(command, '', result);
  return result.isRegistryUnreachable === true ? { problems: [text] } : { notes: [text] };
}

function explainMismatch(name: string, { path, version }: RangePin, used: string, cause: Runtime): Runtime {
  const explain = (reason: string) =>
    `${path} requires ${name} ${version}, but the tests run with ${name} ${used}. ${reason}`;
  return { notes: cause.notes?.map(explain), problems: cause.problems?.map(explain) };
}
