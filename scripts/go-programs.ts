import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

/** A Go module whose `tool` lines name programs to build. */
export interface GoModule {
  readonly folder: string;
  /** What is built, and how long that takes the first time. */
  readonly about: string;
  readonly linkerFlags: readonly string[];
  readonly compilerFlags?: readonly string[];
}

/** Default installation folder of Go, for shells without it in PATH. */
const GO_FOLDER = '/usr/local/go/bin';
/** Omits debug information, which saves a third of the compile time. */
const LESS_WORK = '-gcflags=all=-dwarf=false';
const TELL_EVERY_MS = 30_000;

/** Returns the texts of all files that the programs are built from. */
export function readModule(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => /\.(go|mod|sum)$/.test(path))
    .sort()
    .map((path) => readFileSync(join(folder, path), 'utf8'));
}

/** Builds the programs into a folder. After an interruption, the next call continues from Go's own cache. */
export async function buildPrograms(module: GoModule, to: string): Promise<void> {
  const { folder, about, linkerFlags, compilerFlags = [] } = module;
  console.error(`building ${about}, once per machine`);
  const compile = [LESS_WORK, ...compilerFlags].join(' ');
  const flags = ['-v', '-buildvcs=false', '-trimpath', compile, '-ldflags', ['-s -w', ...linkerFlags].join(' ')];
  const go = spawn('go', ['build', ...flags, '-o', `${to}/`, 'tool'], {
    cwd: folder,
    env: { ...process.env, CGO_ENABLED: '0', GOGC: '800', PATH: `${process.env.PATH}:${GO_FOLDER}` },
    stdio: ['ignore', 'inherit', 'pipe'],
  });
  const ended = new Promise<number | null>((resolve, reject) => go.once('error', reject).once('close', resolve));
  const told = tellProgress(go.stderr);
  const code = await ended.catch((cause) => {
    throw new Error('Go 1.26 or newer is required and was not found: https://go.dev/dl', { cause });
  });
  await told;
  if (code !== 0) throw new Error(`go build in ${folder} ended with ${code}`);
}

/** Reports progress. `go build -v` prints the path of each compiled package; lines with a space are messages. */
async function tellProgress(lines: NodeJS.ReadableStream): Promise<void> {
  let compiled = 0;
  let told = 0;
  const tell = () => {
    console.error(compiled === told ? 'linking, or compiling something large' : `${compiled} packages compiled`);
    told = compiled;
  };
  const timer = setInterval(tell, TELL_EVERY_MS);
  for await (const line of createInterface({ input: lines })) {
    if (line.includes(' ')) console.error(line);
    else compiled += 1;
  }
  clearInterval(timer);
}
