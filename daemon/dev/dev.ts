import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { untilAskedToLeave } from '../node/lifecycle.ts';
import { ownLauncher } from './child.ts';
import { DevMesh } from './mesh.ts';
import { orgsReportOf, renderOrgs } from './orgs-report.ts';
import { DEV_NODES } from './plan.ts';
import { forgetDev, rememberDev } from './pointer.ts';
import { renderReport, reportOf } from './report.ts';
import { followEvent, sendSample } from './sample.ts';
import { type DevSettings, devSettings, withoutGithub } from './settings.ts';
import { prepareTwoOrgs, showTwoOrgs, type TwoOrgs } from './two-orgs.ts';

export interface DevOptions {
  /** Prints no progress lines. */
  readonly headless: boolean;
  readonly sample: boolean;
  /** Keeps the data directory at the end. */
  readonly keep: boolean;
  readonly ports: 'auto' | 'default';
  readonly json: boolean;
  /** Number of organisations. Two have a mesh each, and one works for the other. */
  readonly orgs: 1 | 2;
  /** If set, state is kept there between starts. */
  readonly dataDir?: string;
  /** File with settings for all nodes of one organisation. */
  readonly config?: string;
}

/** Runs a small mesh on loopback until it is asked to stop. Resolves with the exit code. */
export async function runDev(options: DevOptions): Promise<number> {
  const { env, overrides, notes } = await settingsFor(options);
  for (const note of notes) progress(note);
  const stopRequested = Promise.race([untilAskedToLeave(), untilOrphaned()]);
  const dir = options.dataDir === undefined ? await mkdtemp(join(tmpdir(), 'mindmesh-dev-')) : resolve(options.dataDir);
  const print = options.headless || options.json ? () => undefined : progress;
  const preferPorts = options.ports === 'default';
  const common = { dir, preferPorts, launcher: ownLauncher(), env };
  const both = options.orgs === 2 ? await prepareTwoOrgs(common) : undefined;
  const mesh = both?.acme ?? (await DevMesh.prepare({ ...common, nodes: DEV_NODES, overrides }));
  const meshes = both === undefined ? [mesh] : [both.acme, both.globex];
  try {
    await Promise.race([both ? runOrgs(both, dir, options, print) : run(mesh, dir, options, print), stopRequested]);
    const code = await Promise.race([stopRequested.then(() => 0), allEnded(meshes, stopRequested)]);
    print('stopping: work in progress is finished first');
    return code;
  } finally {
    await Promise.all(meshes.map((each) => each.stop()));
    await forgetDev();
    if (!options.keep && options.dataDir === undefined) await rm(dir, { recursive: true, force: true });
  }
}

async function settingsFor({ orgs, config }: DevOptions): Promise<DevSettings> {
  const { env } = process;
  if (orgs === 1) return devSettings(config, { env, cwd: process.cwd() });
  return env.GITHUB_TOKEN ? withoutGithub('GITHUB_TOKEN is not used with two organisations') : withoutGithub();
}

async function startAll(mesh: DevMesh, dir: string, print: (text: string) => void): Promise<void> {
  print(`starting ${mesh.nodes.length} nodes in ${dir}`);
  mesh.startAll();
  let last = -1;
  await mesh.ready((count) => {
    if (count !== last) print(`${count} of ${mesh.nodes.length} nodes have joined`);
    last = count;
  });
}

async function runOrgs(orgs: TwoOrgs, dir: string, options: DevOptions, print: (text: string) => void): Promise<void> {
  const { acme, globex } = orgs;
  await Promise.all([startAll(acme, join(dir, 'acme'), print), startAll(globex, join(dir, 'globex'), print)]);
  const both = { acme: await reportOf(acme, dir), globex: globex.sockets };
  const webhook = {
    url: `${both.acme.aggregator.url}/webhook/github`,
    secretFile: join(dir, 'acme', 'webhook-secret'),
  };
  await rememberDev({ sockets: { ...both.acme.sockets, ...both.globex }, webhook });
  if (options.sample) print('sending two events to acme');
  const shown = options.sample ? await showTwoOrgs(orgs) : undefined;
  const report = await orgsReportOf(orgs, dir, shown);
  process.stdout.write(options.json ? `${JSON.stringify(report)}\n` : renderOrgs(report, commandLine()));
}

async function run(mesh: DevMesh, dir: string, options: DevOptions, print: (text: string) => void): Promise<void> {
  await startAll(mesh, dir, print);
  const eventId = options.sample ? await sendSample(mesh) : undefined;
  const story = eventId === undefined ? undefined : await followEvent(mesh, eventId);
  const report = await reportOf(mesh, dir, eventId);
  const webhook = { url: `${report.aggregator.url}/webhook/github`, secretFile: join(dir, 'webhook-secret') };
  await rememberDev({ sockets: { ...report.sockets }, webhook });
  process.stdout.write(options.json ? `${JSON.stringify(report)}\n` : renderReport(report, story, commandLine()));
}

/** Reports each node that ends unexpectedly. The others keep running, as in any mesh. */
async function allEnded(meshes: readonly DevMesh[], stopRequested: Promise<string>): Promise<number> {
  let isStopping = false;
  void stopRequested.then(() => {
    isStopping = true;
  });
  const nodes = meshes.flatMap((mesh) => mesh.nodes.map(({ name }) => ({ name, child: mesh.child(name) })));
  const ends = nodes.map(async ({ name, child }) => {
    const why = await child?.exited;
    if (isStopping) return;
    process.stderr.write(`the node ${name} ended (${why}); the others keep running. Stop with ctrl-C.\n`);
  });
  await Promise.all(ends);
  return 1;
}

const PARENT_POLL_MS = 500;

/**
 * Resolves when npm has ended. npm runs scripts through a shell that passes on no signals: when npm is asked to stop,
 * both end without notifying this process. Under npm, a new parent process therefore means that the mesh must stop.
 * Started by hand, a mesh outlives its shell, like any other program.
 */
function untilOrphaned(): Promise<string> {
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
  return isUnderNpm() ? 'npm run -s mindmesh --' : 'mindmesh';
}

function progress(text: string): void {
  process.stderr.write(`${text}\n`);
}
