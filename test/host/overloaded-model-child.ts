// overloaded-model-child.ts FOLDER...: runs coding agents from these folders while their model is overloaded, and
// prints how each one ended, as JSON. overloaded-model.test.ts starts it in a network with only loopback, because some
// agents contact their makers' servers.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { LLMock } from '@copilotkit/aimock';
import { buildModelSecretEnv } from '../../agents/runs/controller/model-access.ts';
import { renderRun } from '../../agents/runs/controller/render.ts';
import { loadTemplates } from '../../daemon/adapters/templates/templates.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { choiceOf } from '../fakes/governed.ts';
import { runNamed } from '../fakes/runs.ts';
import { type GitServer, makeBareRepository, startGitServer } from '../support/git-server.ts';
import { apiKeyOf, PROVIDER_KEY, runTokenOf, startRunGateway } from '../support/run-gateway.ts';
import { startJob } from '../support/run-job.ts';

export interface OverloadedEnd {
  readonly agent: string;
  readonly code: number | null;
  readonly output: string;
  /** Number of requests answered with 529. */
  readonly refused: number;
}

const AGENTS = ['claude', 'pi', 'codex', 'opencode'];
/** Duration of the outage, starting with the first request of each agent. */
const OUTAGE_MS = 20_000;

const programs = process.argv.slice(2);
const templates = loadTemplates();
const dir = mkdtempSync(join(tmpdir(), 'mindmesh-overloaded-'));
const model = new LLMock({ port: 0 });
const git = await startGitServer(dir);
/** By model name; each agent has its own. */
const seen = new Map<string, { readonly since: number; refused: number }>();
const isOverloaded = ({ model: name }: { readonly model: string }) => {
  const agent = seen.get(name) ?? { since: Date.now(), refused: 0 };
  seen.set(name, agent);
  if (Date.now() - agent.since >= OUTAGE_MS) return false;
  agent.refused += 1;
  return true;
};
// https://platform.claude.com/docs/en/api/errors
const error = { message: 'Overloaded', type: 'overloaded_error' };
model.on({ predicate: isOverloaded }, { status: 529, error });
model.on({}, { content: 'All is said.' });
await model.start();
const gateway = await startRunGateway({
  tokens: AGENTS.map(runTokenOf),
  providers: [{ name: 'mock', provider: 'openai', baseUrl: `${model.url}/v1`, apiKey: apiKeyOf(PROVIDER_KEY) }],
  models: AGENTS.map((agent) => choiceOf('mock', { model: `model-of-${agent}` })),
});
const ends = await Promise.all(AGENTS.map((agent) => run(agent, git)));
process.stdout.write(JSON.stringify(ends));
await gateway.close();
await model.stop();
await git.close();
rmSync(dir, { recursive: true });

async function run(agent: string, { url }: GitServer): Promise<OverloadedEnd> {
  const name = `acme/${agent}`;
  makeBareRepository(dir, name, { '.taskmaster/tasks/tasks.json': '{"master":{"tasks":[]}}' });
  const spec = { repositoryUrl: `${url}/${name}`, sourceBranch: 'main', githubUser: 'octocat' };
  const settings = {
    run: runNamed(agent),
    branch: 'docs/tasks',
    commitEmail: 'octocat@users.noreply.github.com',
    agent,
    model: `model-of-${agent}`,
    gatewayUrl: gateway.gateway.url ?? '',
    protocol: 'responses' as const,
  };
  const rendered = renderRun(RunTaskSchema.parse({ kind: 'docs', spec }), settings, { templates });
  const { code, output } = await startJob(rendered, { dir, programs, secrets: buildModelSecretEnv(runTokenOf(agent)) })
    .ended;
  return { agent, code, output, refused: seen.get(`model-of-${agent}`)?.refused ?? 0 };
}
