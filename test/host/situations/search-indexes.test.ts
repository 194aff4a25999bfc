import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { createMemoryLimit } from '../../../scripts/rigs/memory-limit.ts';
import { AGENTS, NODE, testInstall } from '../../e2e/mesh.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { startGitHubLab } from '../../support/github-lab/lab.ts';
import { type Asked, type Said, startModelServer } from '../../support/model-servers/model-server.ts';
import { openAi } from '../../support/model-servers/openai.ts';
import { waitFor } from '../../support/wait-for.ts';
import { needRoot } from '../need.ts';

const REPOSITORIES = Array.from({ length: 10 }, (_, i) => `acme/app${i}`);
const WANTED = 'export const walrusFeedingHour = 4711;';
const SLOW = { timeout: 600_000 };

/** About 135 bytes. The dash makes V8 store two bytes for each character of the file. */
function writeFunction(id: number): string {
  const [name, callee] = [(id % 30_011).toString(26), (id % 7_919).toString(26)];
  return `// Step – ${id}\nexport function handle_${name}(input, options) {\n  const value = compute_${callee}(input);\n  return value + options.limit;\n}\n`;
}

function writeFiles(directory: string, count: number, functions: number): Record<string, string> {
  const write = (file: number) => Array.from({ length: functions }, (_, i) => writeFunction(file * functions + i));
  return Object.fromEntries(
    Array.from({ length: count }, (_, i) => [`${directory}/m${i % 100}/f${i}.js`, write(i).join('')]),
  );
}

test(
  "host / situations / a general searches ten large repositories and reviews the largest diffs within a Pod's memory",
  SLOW,
  async (t) => {
    needRoot('a memory limit');
    const files = { ...writeFiles('src', 5_000, 40), 'src/zoo.js': `${WANTED}\n` };
    const lab = await startGitHubLab({ repositories: REPOSITORIES.map((name) => ({ name, files })) });
    const answered = new Set<string>();
    const mind = ({ text, tools, isToldResults }: Asked): Said => {
      const [title = ''] = /Change number \d+/.exec(text) ?? [];
      if (text.includes(WANTED)) answered.add(title);
      const refusals = text.split('still being indexed').length - 1;
      if (!answered.has(title) && tools.includes('search_code') && (!isToldResults || refusals > 0))
        return {
          calls: [{ name: 'search_code', arguments: JSON.stringify({ query: 'walrus feeding', limit: refusals + 1 }) }],
        };
      return { value: { summary: 'Read.', findings: [], recommendations: [], confidence: 1 } };
    };
    const model = await startModelServer(openAi, mind);
    const limit = createMemoryLimit();
    const { mesh, launcher, end } = await testInstall({
      env: { GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token, OPENAI_API_KEY: 'key' },
      overrides: {
        github: { baseUrl: lab.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
        model: { baseUrl: model.url, protocol: 'responses', name: 'gpt-6-luna' },
      },
    });
    t.after(async () => {
      await end();
      await Promise.all([lab.stop(), model.close()]);
      limit.remove();
    });
    mesh.start(NODE);
    const general = mesh.start(AGENTS, {}, limit.apply(launcher));
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });

    let opened = 0;
    const open = async (repository: string, change: Record<string, string> = { 'small.js': 'run(1);\n' }) => {
      const [alice, number] = [lab.as('alice', repository), ++opened];
      await alice.push({ branch: `change-${number}`, files: change });
      await alice.openPull({ head: `change-${number}`, title: `Change number ${number}` });
    };
    const isDone = async () => {
      const events = await mesh.client(NODE).events({ limit: 200 });
      return events.filter(({ kind, state }) => kind === 'pr_created' && state === 'done').length === opened;
    };
    const expectReviews = async (what: string) => {
      await waitFor(what, async () => mesh.child(AGENTS) === undefined || (await isDone()), 600_000);
      assert.equal(mesh.child(AGENTS), general, `the general ended during ${what}`);
      assert.equal(limit.countKills(), 0);
      assert.equal(answered.size, opened, 'every reviewer got the hit');
      t.diagnostic(`after ${what}: ${/VmHWM.*/.exec(readFileSync(`/proc/${general.pid}/status`, 'utf8'))}`);
    };

    for (const repository of REPOSITORIES) {
      await open(repository);
      await expectReviews(`the review in ${repository}`);
    }
    await Promise.all(REPOSITORIES.map((repository) => open(repository)));
    await expectReviews('ten reviews at once');
    const largest = writeFiles('lib', 15, 7_500);
    await Promise.all(REPOSITORIES.slice(0, 2).map((repository) => open(repository, largest)));
    await expectReviews('two reviews of 16 MiB');
  },
);
