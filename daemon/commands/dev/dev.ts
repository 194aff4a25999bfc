import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { waitForShutdownSignal } from '../../node/lifecycle.ts';
import { type DevPointer, devPointerFile, readDevPointer } from '../cli/client/dev-pointer.ts';
import { currentLauncher } from './child.ts';
import { findCommandLine } from './command-line.ts';
import { CrashServer } from './crash-server.ts';
import { DevMesh } from './mesh.ts';
import { buildOrgsReport, renderOrgs } from './orgs-report.ts';
import { DEMO_NODES, withDemoRouting } from './plan.ts';
import { buildDevReport, renderReport } from './report.ts';
import { followEvent, sendSamplesOnce } from './sample.ts';
import { type DevSettings, loadDevSettings, withoutGithub } from './settings.ts';
import { SocketPaths } from './socket-paths.ts';
import { prepareTwoOrgs, runTwoOrgsDemo, type TwoOrgs } from './two-orgs.ts';

export interface DevOptions {
  /** Prints no progress lines. */
  readonly headless: boolean;
  readonly sample: boolean;
  /** Keeps the data directory at the end. */
  readonly keep: boolean;
  readonly ports: 'auto' | 'default';
  readonly json: boolean;
  /** Number of organisations. With two, each has its own mesh, and one works for the other. */
  readonly orgs: 1 | 2;
  /** If set, state is kept there between starts. */
  readonly dataDir?: string;
  /** File with settings for all nodes of one organisation. */
  readonly config?: string;
}

/** Runs a small mesh on loopback until it is asked to stop. Resolves with the exit code. */
export async function runDev(options: DevOptions): Promise<number> {
  const { env, overrides, notes } = await resolveSettings(options);
  for (const note of notes) printProgress(note);
  const stopRequested = Promise.race([waitForShutdownSignal(), waitUntilOrphaned()]);
  const dir = options.dataDir === undefined ? await mkdtemp(join(tmpdir(), 'mindmesh-dev-')) : resolve(options.dataDir);
  const print = options.headless || options.json ? () => undefined : printProgress;
  const preferPorts = options.ports === 'default';
  using socketPaths = new SocketPaths();
  const common = { dir, preferPorts, launcher: currentLauncher(), env, socketPaths };
  const twoOrgs = options.orgs === 2 ? await prepareTwoOrgs(common) : undefined;
  const mesh =
    twoOrgs?.acme ?? (await DevMesh.prepare({ ...common, nodes: DEMO_NODES, overrides: withDemoRouting(overrides) }));
  const meshes = twoOrgs === undefined ? [mesh] : [twoOrgs.acme, twoOrgs.globex];
  const crashes = new CrashServer(mesh, socketPaths.fit(join(dir, 'crash.sock')));
  try {
    await Promise.race([
      twoOrgs ? runOrgs(twoOrgs, dir, options, print) : runMesh(mesh, crashes, dir, options, print),
      stopRequested,
    ]);
    const code = await Promise.race([stopRequested.then(() => 0), watchExits(meshes, stopRequested)]);
    print('stopping after the work in progress has finished');
    return code;
  } finally {
    await crashes.stop();
    await Promise.all(meshes.map((each) => each.stop()));
    await removeDevPointer();
    if (!options.keep && options.dataDir === undefined) await rm(dir, { recursive: true, force: true });
  }
}

async function resolveSettings({ orgs, config }: DevOptions): Promise<DevSettings> {
  const { env } = process;
  if (orgs === 1) return loadDevSettings(config, { env, cwd: process.cwd() });
  return env.GITHUB_TOKEN ? withoutGithub('GITHUB_TOKEN is not used with two organisations') : withoutGithub();
}

async function startAll(mesh: DevMesh, dir: string, print: (text: string) => void): Promise<void> {
  print(`starting ${mesh.nodes.length} nodes in ${dir}`);
  mesh.startAll();
  let lastCount = -1;
  await mesh.waitUntilReady((count) => {
    if (count !== lastCount) print(`${count} of ${mesh.nodes.length} nodes have joined`);
    lastCount = count;
  });
}

async function runOrgs(orgs: TwoOrgs, dir: string, options: DevOptions, print: (text: string) => void): Promise<void> {
  const { acme, globex } = orgs;
  await Promise.all([startAll(acme, join(dir, 'acme'), print), startAll(globex, join(dir, 'globex'), print)]);
  const endpoints = { acme: await buildDevReport(acme, dir), globex: globex.sockets };
  const webhook = {
    url: `${endpoints.acme.aggregator.url}/webhook/github`,
    secretFile: join(dir, 'acme', 'webhook-secret'),
  };
  await writeDevPointer({ sockets: { ...endpoints.acme.sockets, ...endpoints.globex }, webhook });
  if (options.sample) print('sending two events to acme');
  const demo = options.sample ? await runTwoOrgsDemo(orgs) : undefined;
  const report = await buildOrgsReport(orgs, dir, demo);
  process.stdout.write(options.json ? `${JSON.stringify(report)}\n` : renderOrgs(report, commandLine()));
}

async function runMesh(
  mesh: DevMesh,
  crashes: CrashServer,
  dir: string,
  options: DevOptions,
  print: (text: string) => void,
): Promise<void> {
  await startAll(mesh, dir, print);
  const eventIds = options.sample ? await sendSamplesOnce(mesh) : [];
  const [pull, alert] = await Promise.all(eventIds.map((eventId) => followEvent(mesh, eventId)));
  const report = await buildDevReport(mesh, dir, eventIds[0]);
  const webhook = { url: `${report.aggregator.url}/webhook/github`, secretFile: join(dir, 'webhook-secret') };
  await crashes.start();
  await writeDevPointer({ sockets: { ...report.sockets }, webhook, crashSocket: crashes.socket });
  process.stdout.write(
    options.json ? `${JSON.stringify(report)}\n` : await renderReport(report, { pull, alert }, commandLine()),
  );
}

/** Reports each node that ends unexpectedly. The others keep running, as in any mesh. */
async function watchExits(meshes: readonly DevMesh[], stopRequested: Promise<string>): Promise<number> {
  let isStopping = false;
  void stopRequested.then(() => {
    isStopping = true;
  });
  const nodes = meshes.flatMap((mesh) => mesh.nodes.map(({ name }) => ({ name, mesh })));
  const exits = nodes.map(async ({ name, mesh }) => {
    const exitStatus = await mesh.waitForExit(name);
    if (isStopping) return;
    process.stderr.write(`node ${name} exited (${exitStatus}); the other nodes keep running. Press Ctrl-C to stop.\n`);
  });
  await Promise.all(exits);
  return 1;
}

const PARENT_POLL_MS = 500;

/**
 * Resolves when npm has ended. npm runs scripts through a shell that does not forward signals: when npm is asked to stop,
 * both end without notifying this process. Under npm, a new parent process therefore means that the mesh must stop.
 * Started by hand, a mesh outlives its shell, like any other program.
 */
function waitUntilOrphaned(): Promise<string> {
  const parent = process.ppid;
  return new Promise((resolve) => {
    if (!isUnderNpm()) return;
    const timer = setInterval(() => {
      if (process.ppid === parent) return;
      clearInterval(timer);
      resolve('npm gone');
    }, PARENT_POLL_MS);
    timer.unref();
  });
}

function isUnderNpm(): boolean {
  return process.env.npm_lifecycle_event !== undefined;
}

function commandLine(): string {
  return findCommandLine(process.env, currentLauncher());
}

function printProgress(text: string): void {
  process.stderr.write(`${text}\n`);
}

/** Stores where this mesh's sockets are, so that commands in a checkout find them automatically. */
async function writeDevPointer(pointer: Omit<DevPointer, 'pid'>): Promise<void> {
  const file = devPointerFile();
  await mkdir(dirname(file), { recursive: true, mode: 0o700 });
  await writeFile(file, JSON.stringify({ pid: process.pid, ...pointer }), { mode: 0o600 });
}

/** Deletes only the entry of this process: another mesh may have written its own in the meantime. */
async function removeDevPointer(): Promise<void> {
  if ((await readDevPointer())?.pid === process.pid) await rm(devPointerFile(), { force: true });
}
