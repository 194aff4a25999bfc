import { once } from 'node:events';
import { createServer, request as forward, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { LLMock } from '@copilotkit/aimock';
import { scriptCheck } from '../fakes/findings-check.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';

/** Minor, so that the check passes, but published, so that a duplicate shows. */
const FINDING = {
  severity: 'low',
  title: 'The sum is a constant',
  detail: 'It adds nothing.',
  where: 'sum.js',
  line: 1,
};
const ANSWER = { summary: 'Read.', findings: [FINDING], recommendations: [], confidence: 0.9, labels: [] };

/** Starts GitHub and a model, each of which accepts one key at a time. */
export async function startServices(repositories: readonly string[]) {
  const lab = await startGitHubLab({
    repositories: repositories.map((name) => ({ name, files: { 'README.md': name } })),
  });
  const model = new LLMock({ port: 0 });
  scriptCheck(model);
  model.on({ predicate: () => true }, { content: JSON.stringify(ANSWER) });
  await model.start();
  const keys = { github: 'the-first-token-of-the-mesh', model: 'the-first-key-of-the-model' };
  const github = await startGate(lab.url, () => keys.github);
  const provider = await startGate(model.url, () => keys.model);
  let pulls = 0;
  return {
    lab,
    keys,
    /** For nodes that have each key in a file of its name. */
    settings: {
      github: { baseUrl: github.url, token: { file: 'github' }, throttle: false },
      model: { baseUrl: `${provider.url}/v1`, name: 'scripted', context: 200_000, apiKey: { file: 'model' } },
      effects: { comments: 'on', reviews: 'on', checks: 'on' },
    },
    async openPull(repository = repositories[0]) {
      const [alice, branch] = [lab.as('alice', repository), `change-${++pulls}`];
      const ref = await alice.push({ branch, files: { 'sum.js': `export const sum = ${pulls};\n` } });
      const number = await alice.openPull({ head: branch });
      const listChecks = async () => {
        const statuses = await alice.all('GET /repos/{owner}/{repo}/commits/{ref}/statuses', { ref });
        return statuses.flatMap(({ context, state, description }) =>
          context === 'mindmesh' ? `${state}: ${description}` : [],
        );
      };
      return {
        number,
        /** Newest first. */
        listChecks,
        hasPassed: async () => (await listChecks())[0]?.startsWith('success') === true,
        countComments: async () => ({
          summaries: (await alice.all(`GET /repos/{owner}/{repo}/issues/${number}/comments`)).length,
          remarks: (await alice.all(`GET /repos/{owner}/{repo}/pulls/${number}/comments`)).length,
        }),
      };
    },
    stop: () => Promise.all([github.stop(), provider.stop(), lab.stop(), model.stop()]),
  };
}

async function startGate(upstream: string, getKey: () => string) {
  const isAllowed = ({ headers: { authorization = '' } }: IncomingMessage) =>
    [authorization, Buffer.from(authorization.replace(/^basic /i, ''), 'base64').toString()].some((text) =>
      text.endsWith(getKey()),
    );
  const server = createServer((request, response) => {
    // Node takes its own from the machine's clock.
    const date = new Date().toUTCString();
    if (!isAllowed(request)) {
      const body = { message: 'Bad credentials', error: { message: 'Incorrect API key provided' } };
      return void response.writeHead(401, { date, 'content-type': 'application/json' }).end(JSON.stringify(body));
    }
    const { token } = ACCOUNTS['mesh-bot'];
    const authorization = /^basic /i.test(request.headers.authorization ?? '')
      ? `Basic ${btoa(`x:${token}`)}`
      : `token ${token}`;
    const options = { method: request.method, headers: { ...request.headers, authorization }, agent: false };
    const next = forward(upstream + request.url, options, (reply) =>
      reply.pipe(response.writeHead(reply.statusCode ?? 502, { ...reply.headers, date })),
    );
    request.pipe(next.on('error', () => response.destroy()));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    stop: () => server.close().closeAllConnections(),
  };
}
