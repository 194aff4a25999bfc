// run-image-child.ts AGENT PROGRAMS ROOT: runs the containers of a Job with a repository's image, whose files are in
// ROOT, in bubblewrap, and prints how it ended, as JSON. PROGRAMS is the directory of the agent in `jobs.image`.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { LLMock } from '@copilotkit/aimock';
import { buildModelSecretEnv } from '../../agents/runs/controller/model-access.ts';
import { renderRun } from '../../agents/runs/controller/render.ts';
import { buildContentManifests, buildJobManifest } from '../../daemon/adapters/kube/job-manifest.ts';
import { loadTemplates } from '../../daemon/adapters/templates/templates.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { JOB_PATHS } from '../../roles/ports/runs/jobs.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { MAKEFILE, TOOLCHAIN_IMAGE } from '../support/toolchain-image.ts';
import { JOB_SETTINGS, jobOrder } from '../unit/daemon/adapters/kube/kube-orders.ts';

export interface ImageRunEnd {
  readonly code: number;
  readonly output: string;
  /** The newest commit of the run's branch, with its patch. */
  readonly commit: string;
}

const [agent = '', programs = '', root = ''] = process.argv.slice(2);
const dir = mkdtempSync(join(tmpdir(), 'mindmesh-run-image-'));
const secrets = buildModelSecretEnv('run-token');
const GIT_TOKEN = 'git-token';
const git = await startGitServer(dir, GIT_TOKEN);
const bare = makeBareRepository(dir, 'acme/app', { Makefile: MAKEFILE });

const model = new LLMock({ port: 0 });
const shell = { claude: 'Bash', qwen: 'run_shell_command', codex: 'exec_command' }[agent] ?? 'bash';
const input = agent === 'codex' ? { cmd: 'make test' } : { command: 'make test', description: 'Runs the tests.' };
model.on({ toolName: shell, hasToolResult: false }, { toolCalls: [{ name: shell, arguments: JSON.stringify(input) }] });
model.on({}, { content: 'One test fails.' });
await model.start();

const repositoryUrl = `${git.url}/acme/app`;
const spec = { taskId: 1, issue: { title: 'Totals', body: 'Add them.' }, service: 'app', githubUser: 'octocat' };
const task = RunTaskSchema.parse({ kind: 'code', spec: { ...spec, repositoryUrl, docsRepositoryUrl: repositoryUrl } });
const settings = { run: jobOrder().run, branch: 'work', commitEmail: 'octocat@example.org', gatewayUrl: model.url };
const own = { agent, model: 'any', image: TOOLCHAIN_IMAGE.name };
const order = jobOrder(renderRun(task, { ...settings, ...own }, { templates: loadTemplates() }));
const pod = buildJobManifest(order, JOB_SETTINGS).spec.template.spec;
for (const { name } of pod.volumes) mkdirSync(join(dir, name));
for (const [name, text] of Object.entries(buildContentManifests(order, 'uid').configMap.data))
  writeFileSync(join(dir, 'config', name), text, { mode: 0o555 });
writeFileSync(join(dir, 'git-0/token'), GIT_TOKEN);
writeFileSync(join(dir, 'left'), '');

interface Container {
  readonly command: readonly string[];
  readonly env: readonly { readonly name: string; readonly value?: string }[];
  readonly volumeMounts: readonly { name: string; mountPath: string; subPath?: string; readOnly?: boolean }[];
}

let output = '';
async function runContainer(container: Container, files: readonly string[], imageEnv: object): Promise<number> {
  const mounts = container.volumeMounts.flatMap(({ name, mountPath, subPath = '', readOnly }) => [
    readOnly ? '--ro-bind' : '--bind',
    join(dir, name, subPath),
    mountPath,
  ]);
  const args = [
    ...['--unshare-user', '--unshare-pid', '--die-with-parent', '--uid', '1000', '--gid', '1000', '--cap-drop', 'ALL'],
    ...[...files, '--proc', '/proc', '--dev', '/dev', ...mounts, '--bind', join(dir, 'left'), JOB_PATHS.LEFT_FILE],
    ...['--remount-ro', '/', '--chdir', '/', ...container.command],
  ];
  const env = { ...imageEnv, ...Object.fromEntries(container.env.map(({ name, value }) => [name, value])) };
  const child = spawn('bwrap', args, { env, stdio: ['ignore', 'pipe', 'pipe'] });
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (part) => (output += part));
  return (await once(child, 'close'))[0];
}

const bind = (from: string, paths: readonly string[]) =>
  paths.flatMap((path) => ['--ro-bind-try', join(from, path), path]);
const nodeDir = dirname(process.execPath);
const agentFiles = bind('/', ['/usr', '/lib', '/lib64', dirname(programs), nodeDir]);
const imageFiles = bind(root, ['/usr', '/bin', '/lib', '/lib64', '/etc', '/go', '/opt/toolchain']);
const [copy, main] = [pod.initContainers?.[0], pod.containers[0]] as [Container, Container];
const code =
  (await runContainer(copy, agentFiles, { PATH: `${programs}:${nodeDir}:/usr/bin` })) ||
  (await runContainer(main, imageFiles, { ...TOOLCHAIN_IMAGE.env, ...secrets }));
const commit = String(execFileSync('git', ['-C', bare, 'log', '--patch', '--all', '--not', 'main']));
process.stdout.write(JSON.stringify({ code, output, commit } satisfies ImageRunEnd));

await model.stop();
await git.close();
rmSync(dir, { recursive: true });
