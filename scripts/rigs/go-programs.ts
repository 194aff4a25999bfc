import { spawn, spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { cached } from '../shared/cached.ts';
import { runProgram } from '../shared/run-program.ts';
import { condaPrograms } from './conda.ts';

/** A Go module whose `tool` lines name programs to build. */
export interface GoModule {
  readonly folder: string;
  /** What is built, and how long that takes the first time. */
  readonly about: string;
  readonly linkerFlags?: readonly string[];
  readonly compilerFlags?: readonly string[];
}

/** The minor version that the modules require. */
const REQUIRED_GO = 27;
/** The release for machines with an older Go. */
const TOOLCHAIN = `go1.${REQUIRED_GO}.5`;
/** From this minor version on, Go can download another toolchain. */
const DOWNLOADING_GO = 21;
/** Omits debug information, which saves a third of the compile time. */
const LESS_WORK = '-gcflags=all=-dwarf=false';
const PROGRESS_INTERVAL_MS = 30_000;

/** Returns the directory with the programs of a module, built once per machine. */
export function goPrograms(kind: string, module: GoModule): Promise<string> {
  return cached(kind, readModule(module.folder), (to) => buildPrograms(module, to));
}

/** Returns the texts of all files that the programs are built from. */
function readModule(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.(go|mod|sum)$/.test(path))
    .sort()
    .map((path) => readFileSync(join(folder, path), 'utf8'));
}

/** Returns the Go of this machine if the modules accept it, and otherwise a toolchain from the module proxy. */
export async function findGo(): Promise<string> {
  const { stdout } = spawnSync('go', ['version'], { encoding: 'utf8' });
  const minor = Number(/go1\.(\d+)/.exec(stdout ?? '')?.[1]);
  if (minor >= REQUIRED_GO) return 'go';
  // The Go of conda-forge is too old for the modules, so it only downloads the toolchain.
  const older = minor >= DOWNLOADING_GO ? 'go' : join(await condaPrograms('go', { go: '1.26.3' }), 'go');
  const root = runProgram(older, ['env', 'GOROOT'], { env: { ...process.env, GOTOOLCHAIN: TOOLCHAIN } });
  return join(root.trim(), 'bin/go');
}

/** Builds the programs into a directory. After an interruption, the next call continues from Go's own cache. */
async function buildPrograms(module: GoModule, to: string): Promise<void> {
  const { folder, about, linkerFlags = [], compilerFlags = [] } = module;
  console.error(`building ${about}, once per machine`);
  const compile = [LESS_WORK, ...compilerFlags].join(' ');
  const flags = ['-v', '-buildvcs=false', '-trimpath', compile, '-ldflags', ['-s -w', ...linkerFlags].join(' ')];
  const go = spawn(await findGo(), ['build', ...flags, '-o', `${to}/`, 'tool'], {
    cwd: folder,
    env: { ...process.env, CGO_ENABLED: '0', GOGC: '800' },
    stdio: ['ignore', 'inherit', 'pipe'],
  });
  const ended = new Promise<number | null>((resolve, reject) => go.once('error', reject).once('close', resolve));
  const reported = reportProgress(go.stderr);
  const code = await ended;
  await reported;
  if (code !== 0) throw new Error(`go build in ${folder} exited with ${code}`);
}

/** Reports progress. `go build -v` prints the path of each compiled package; lines with a space are messages. */
async function reportProgress(lines: NodeJS.ReadableStream): Promise<void> {
  let compiled = 0;
  let reported = 0;
  const report = () => {
    console.error(compiled === reported ? 'linking, or compiling something large' : `${compiled} packages compiled`);
    reported = compiled;
  };
  const timer = setInterval(report, PROGRESS_INTERVAL_MS);
  for await (const line of createInterface({ input: lines })) {
    if (line.includes(' ')) console.error(line);
    else compiled += 1;
  }
  clearInterval(timer);
}
