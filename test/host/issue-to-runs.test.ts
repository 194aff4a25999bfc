import assert from 'node:assert/strict';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ANSWER, changeFor, REMARK } from '../e2e/issue-story.ts';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool } from './need.ts';

/** Builds what the issue asks for, follows the review, and documents what was merged. */
const AGENT = `#!/usr/bin/env node
const { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } = require('node:fs');
const { dirname } = require('node:path');
const files = ${JSON.stringify(changeFor('NAME'))};
const said = readFileSync(0, 'utf8');
const task = existsSync('task/task.md') ? readFileSync('task/task.md', 'utf8') : '';
const [, name] = /A (\\w+) for totals/.exec(task) ?? [];
const end = (result) => console.log(JSON.stringify({ type: 'result', result }));
if (name === undefined) {
  appendFileSync('README.md', readFileSync('change.patch', 'utf8').match(/src\\/\\w+\\.js/)[0] + '\\n');
  end('The README names it.');
} else if (!task.includes(${JSON.stringify(ANSWER)})) {
  end('Nobody says how much.');
} else if (said.includes(${JSON.stringify(REMARK)})) {
  const path = 'src/' + name + '.js';
  writeFileSync(path, '/** The ' + name + '. */\\n' + readFileSync(path, 'utf8'));
  end('It says so now.');
} else {
  for (const [path, text] of Object.entries(files)) {
    const own = path.replaceAll('NAME', name);
    mkdirSync(dirname(own), { recursive: true });
    writeFileSync(own, text.replaceAll('NAME', name));
  }
  end('There is one.');
}
`;

describe('an issue that coding agents build', () => {
  let agents: string;
  let story: StoryMesh;

  before(async () => {
    needTool('git');
    needTool('bwrap');
    agents = await mkdtemp('/var/tmp/mindmesh-story-');
    await chmod(agents, 0o711);
    await writeFile(join(agents, 'story-agent'), AGENT);
    await chmod(join(agents, 'story-agent'), 0o755);
    story = await StoryMesh.start({ as: 'app', names: ['rebate'], agents });
  });
  after(async () => {
    await story?.stop();
    await rm(agents, { recursive: true, force: true });
  });

  it('host / issue to runs / an approved issue, its review and its merge each start a run, and explain shows them', async () => {
    await story.tell({ name: 'rebate', builder: 'agent' });
    const client = story.mesh.client('orchestrator');
    const runs = (await client.runs({ all: true })).sort((a, b) => a.since - b.since);
    assert.deepEqual(
      runs.map(({ kind, phase }) => [kind, phase]),
      [
        ['code', 'Succeeded'],
        ['code', 'Succeeded'],
        ['docs', 'Succeeded'],
      ],
      JSON.stringify(runs),
    );
    const [built, , documented] = runs;
    const { tasks } = await client.explain(built?.eventId ?? '');
    assert.equal(tasks.find(({ run }) => run !== undefined)?.run?.run, built?.run);
    const pullOf = async (branch = '') => {
      const pulls = await story.lab.as('alice').all('GET /repos/{owner}/{repo}/pulls', { state: 'all' });
      return pulls.find((pull) => Object(pull.head).ref === branch);
    };
    const tested =
      /^These tests pass:[^`]*\| `npm test` \| 1 ran: 1 passed, 0 failed \| 2 ran: 2 passed, 0 failed \|$/m;
    assert.match(String((await pullOf(built?.branches[0]))?.body), tested);
    const docs = await waitFor('the pull request of the documentation', () => pullOf(documented?.branches[0]));
    assert.equal(Object(docs.base).ref, 'main');
    assert.match(String(docs.body), /^These tests pass:/m);
    assert.match(await story.lab.bare().text(['show', `${documented?.branches[0]}:README.md`]), /src\/rebate\.js/);
  });
});
