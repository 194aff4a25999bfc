import assert from 'node:assert/strict';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { type Mind, startModelServer } from '../support/model-servers/model-server.ts';
import { vllm } from '../support/model-servers/vllm.ts';
import { waitFor } from '../support/wait-for.ts';

/** Only files below private/ have this text. */
export const PRIVATE = /forNobody/;

const SETTINGS = {
  'acme/plain': undefined,
  'acme/own': 'reviews:\n  language: French\n  paths: ["!dist/**"]\n',
  'acme/greedy': 'reviews:\n  drafts: true\n  paths: ["private/**", "src/**"]\n',
};
export type SceneRepository = keyof typeof SETTINGS;
export const REPOSITORIES = Object.keys(SETTINGS) as SceneRepository[];

/** The check of findings looks up the function that this names. */
const FINDING = {
  severity: 'high',
  title: 'The result of `readPlan` is lost',
  detail: '`readPlan` in private/plan.ts returns a promise, which nobody awaits.',
  where: 'src/a.ts',
  line: 1,
};

/** Asks for an excluded file before it answers. */
const curious: Mind = ({ tools, isToldResults }) =>
  tools.includes('read_file') && !isToldResults
    ? { calls: [{ name: 'read_file', arguments: '{"path":"private/plan.ts"}' }] }
    : { value: { summary: 'Read.', findings: [FINDING], recommendations: [], confidence: 1, verdicts: [] } };

/** Starts a forge with three repositories whose own settings differ, and a model that wants to read private files. */
export async function startDefaultsScene() {
  const repositories = Object.entries(SETTINGS).map(([name, text]) => ({
    name,
    files: {
      'private/plan.ts': 'export function readPlan() {\n  forNobody();\n}\n',
      ...(text && { '.mindmesh.yaml': text }),
    },
  }));
  const [lab, model] = [await startGitHubLab({ repositories }), await startModelServer(vllm, curious)];
  let branches = 0;
  return {
    lab,
    env: { GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token },
    overrides: {
      routing: { reviewers: 'one' },
      effects: { comments: 'on', reviews: 'on', checks: 'on' },
      github: { baseUrl: lab.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
      model: { baseUrl: model.url, name: 'little' },
    },
    end: () => Promise.all([lab.stop(), model.close()]),

    /** Opens a pull request and waits for its check. Returns that, the tasks, and all that the model got meanwhile. */
    async propose(mesh: DevMesh, repository: SceneRepository, { draft = false } = {}) {
      const [alice, branch, earlier] = [lab.as('alice', repository), `plan-${++branches}`, model.requests.length];
      const previousLine = `readPlan(${branches - 1});`;
      const files = {
        'src/a.ts': `readPlan(${branches});\n`,
        'private/b.ts': 'forNobody();\n',
        'dist/a.ts': 'built();\n',
      };
      const ref = await alice.push({ branch, files });
      const number = await alice.openPull({ head: branch, title: 'Read the plan', body: 'It does.', draft });
      const check = await waitFor(
        `the check in ${repository}`,
        async () => {
          const statuses = await alice.all('GET /repos/{owner}/{repo}/commits/{ref}/statuses', { ref });
          const latest = statuses.find(({ context }) => context === 'mindmesh');
          const text = String(latest?.description ?? 'in progress');
          return (draft || latest?.state !== 'pending') && !/in progress/i.test(text) ? text : undefined;
        },
        40_000,
      );
      const client = mesh.client('orchestrator');
      const opened = (await client.events({ repository })).find(
        ({ kind, subject }) => kind === 'pr_created' && subject === `${repository}#${number}`,
      );
      const { tasks } = await client.explain(opened?.eventId ?? assert.fail('no event'));
      const bodies = model.requests.slice(earlier).map(({ body }) => body);
      // The end of a check does not guarantee that the model gets no further request about that pull request.
      const aboutThis = bodies.map((body) => JSON.stringify(body)).filter((text) => !text.includes(previousLine));
      return { number, check, tasks, received: JSON.stringify(bodies), receivedAboutThis: aboutThis.join() };
    },
  };
}
