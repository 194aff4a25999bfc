// A real Gitea, and a model whose developer adds a function with its test to any repository.
import assert from 'node:assert/strict';
import { LLMock } from '@copilotkit/aimock';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { hasBeenTold } from '../../e2e/scripted-generals.ts';
import { scriptCheck } from '../../fakes/findings-check.ts';
import { blocksOf, fillIn, readSection } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { type Files, startForge } from '../clusters/forge.ts';
import { RELEASED_INSTALL, toReleasedValues } from '../installs/released-guide.ts';

export const WAIT_MS = 300_000;
const TESTS = readSection('docs/developer-tests.md', '### In Kubernetes');
const SILENT = { summary: 'Read.', findings: [], recommendations: [], confidence: 0.9, labels: [] };

/** The commands that install the chart with `values.yaml`. */
export const INSTALL_COMMANDS = `openssl rand -hex 32 > webhook-secret\n${RELEASED_INSTALL}`;

export type Office = Awaited<ReturnType<typeof openOffice>>;

export async function openOffice() {
  const forge = await startForge();
  const model = new LLMock({ host: NODE_ADDRESS, port: 0 });
  const script = (match: Parameters<LLMock['on']>[0], answer: object) =>
    model.prependFixture({ match, response: { content: JSON.stringify(answer) } });
  scriptCheck(model);
  model.on({ predicate: () => true }, { content: JSON.stringify(SILENT) });
  const clear = { needs_clarification: false, questions: [], refined_description: 'Add the function.' };
  script({ systemMessage: 'You are a product owner' }, clear);
  await model.start();
  const read = <T>(name: string, path: string) => forge.owner.request<T>(`GET /repos/acme/${name}/${path}`);
  /** Makes the developer write these files for the issues with this title. */
  const scriptDeveloper = (title: string, files: Files, tests: Files) => {
    const toEdits = (texts: Files) => Object.entries(texts).map(([path, code]) => ({ path, code, edits: [] }));
    const toPlan = (texts: Files) => Object.keys(texts).map((path) => ({ path, action: 'create', what: title }));
    const developer = {
      systemMessage: 'You write code and its tests for an issue',
      predicate: hasBeenTold(new RegExp(title)),
    };
    script(
      { ...developer, userMessage: /Plan the change:/ },
      { summary: title, kind: 'feature', wants: [], files: toPlan(files), tests: toPlan(tests), confidence: 0.9 },
    );
    script(
      { ...developer, userMessage: /Write the change and its tests/ },
      { files: toEdits(files), tests: toEdits(tests), remove: [], commitMessage: title, notes: '', confidence: 0.9 },
    );
  };
  return {
    forge,
    model,
    script,
    scriptDeveloper,
    read,
    /** Returns the values of the released guides for the install and for tests, with the addresses of this office. */
    readValues: () => toReleasedValues(forge, model.url),
    /** Returns the guide's command that checks a repository. */
    toCheckCommand: (name: string) =>
      fillIn(blocksOf(TESTS, 'sh')[0], { 'https://git.example.org/acme/shop': `${forge.url}/acme/${name}` }),
    /** Opens and approves the first issue of a repository, for which the developer writes these files. */
    async approveIssue(name: string, files: Files, tests: Files): Promise<void> {
      const title = `Extend ${name}`;
      scriptDeveloper(title, files, tests);
      await forge.owner.request(`POST /repos/acme/${name}/issues`, { title, body: 'We need one more function.' });
      const find = async () => /\/mindmesh ok \w+/.exec(JSON.stringify(await read(name, 'issues/1/comments')))?.[0];
      const body = await waitFor('the request for approval', find, WAIT_MS);
      await forge.owner.request(`POST /repos/acme/${name}/issues/1/comments`, { body });
    },
    /** Waits for the only draft of a repository, whose one test passed before the change, and two with it. */
    async assertTestedDraft(name: string): Promise<void> {
      const listPulls = () => read<{ body: string; draft: boolean }[]>(name, 'pulls?state=all');
      const { body, draft } = await waitFor('the draft', async () => (await listPulls())[0], WAIT_MS);
      assert.match(body, /These tests pass.*\| 1 ran: 1 passed, 0 failed \| 2 ran: 2 passed, 0 failed \|/s);
      assert.deepEqual([draft, (await listPulls()).length], [true, 1]);
    },
    stop: () => Promise.all([model.stop(), forge.stop()]),
  };
}
