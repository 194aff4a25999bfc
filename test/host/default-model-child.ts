// default-model-child.ts AGENT FOLDER: runs a coding agent from this folder through the gateway, against a provider
// that refuses tools by chat completions as gpt-6 does, and prints how it ended, as JSON. default-model.test.ts starts
// it in a network with only loopback, because some agents contact their makers' servers.
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { LLMock } from '@copilotkit/aimock';
import { buildModelSecretEnv } from '../../agents/runs/controller/model-access.ts';
import { renderRun } from '../../agents/runs/controller/render.ts';
import { loadTemplates } from '../../daemon/adapters/templates/templates.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { choiceOf } from '../fakes/governed.ts';
import { runNamed } from '../fakes/runs.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { apiKeyOf, PROVIDER_KEY, runTokenOf, startRunGateway } from '../support/run-gateway.ts';
import { startJob } from '../support/run-job.ts';

export interface DefaultModelEnd {
  readonly code: number | null;
  readonly output: string;
  /** The run's `last_pr.json`. */
  readonly left: string;
  /** Paths that the pushed branch changes. */
  readonly changed: string;
}

const MODEL = 'gpt-6-luna';
const BRANCH = 'docs/tasks';
const REFUSAL = `Function tools with reasoning_effort are not supported for ${MODEL} in /v1/chat/completions.`;

const [agent = '', folder = ''] = process.argv.slice(2);
const dir = mkdtempSync(join(tmpdir(), 'mindmesh-default-model-'));
const git = await startGitServer(dir);

const model = new LLMock({ port: 0 });
const shell = agent === 'qwen' ? 'run_shell_command' : 'bash';
const command = 'mkdir -p .taskmaster/docs && echo Totals > .taskmaster/docs/task.md';
const call = { name: shell, arguments: JSON.stringify({ command, description: 'Writes the file.' }) };
model.on({ toolName: shell, hasToolResult: false }, { toolCalls: [call] });
model.on({}, { content: 'All is said.' });
await model.start();

const provider = createServer(async (request, response) => {
  const body = await text(request);
  const { tools = [], reasoning_effort: effort } = JSON.parse(body);
  if (request.url === '/v1/chat/completions' && tools.length > 0 && effort !== 'none') {
    const error = { message: REFUSAL, type: 'invalid_request_error', param: 'reasoning_effort' };
    response.writeHead(400, { 'content-type': 'application/json' }).end(JSON.stringify({ error }));
    return;
  }
  const headers = { 'content-type': 'application/json' };
  const reply = await fetch(`${model.url}${request.url}`, { method: 'POST', headers, body });
  response.writeHead(reply.status, { 'content-type': reply.headers.get('content-type') ?? '' }).end(await reply.text());
});
await once(provider.listen(0, '127.0.0.1'), 'listening');
const baseUrl = `http://127.0.0.1:${(provider.address() as AddressInfo).port}/v1`;
const gateway = await startRunGateway({
  tokens: [runTokenOf(agent)],
  providers: [{ name: 'mock', provider: 'openai', baseUrl, apiKey: apiKeyOf(PROVIDER_KEY) }],
  models: [choiceOf('mock', { model: MODEL })],
});

const bare = makeBareRepository(dir, 'acme/app', { '.taskmaster/tasks/tasks.json': '{"master":{"tasks":[]}}' });
const spec = { repositoryUrl: `${git.url}/acme/app`, sourceBranch: 'main', githubUser: 'octocat' };
const gatewayUrl = gateway.gateway.url ?? '';
const rendered = renderRun(
  RunTaskSchema.parse({ kind: 'docs', spec }),
  {
    run: runNamed(agent),
    branch: BRANCH,
    commitEmail: 'octocat@users.noreply.github.com',
    agent,
    model: MODEL,
    gatewayUrl,
    protocol: 'responses',
  },
  { templates: loadTemplates() },
);
const job = startJob(rendered, { dir, programs: [folder], secrets: buildModelSecretEnv(runTokenOf(agent)) });
const { code, output, left } = await job.ended;
const changed = execFileSync('git', ['-C', bare, 'log', '--all', '--not', 'main', '--name-only', '--format=']);
process.stdout.write(JSON.stringify({ code, output, left, changed: String(changed).trim() } satisfies DefaultModelEnd));

await gateway.close();
provider.close().closeAllConnections();
await model.stop();
await git.close();
rmSync(dir, { recursive: true });
