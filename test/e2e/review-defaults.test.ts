import assert from 'node:assert/strict';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { runCli } from '../../daemon/commands/cli/cli.ts';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { waitFor } from '../support/wait-for.ts';
import { fakeTerminal } from '../unit/daemon/commands/cli/fake-terminal.ts';
import { PRIVATE, REPOSITORIES, startDefaultsScene } from './defaults-scene.ts';
import { testMesh } from './mesh.ts';

const PLACE = { cluster: 'east', region: 'test', preferredPort: 0, generals: ['code-review-general'] };
const DEFAULTS = 'reviews:\n  language: German\n  paths: ["!private/**"]\n';

describe('an orchestrator with defaults, and reviewers in two clusters that run no applied set', () => {
  let scene: Awaited<ReturnType<typeof startDefaultsScene>>;
  let mesh: DevMesh;
  let dir: string;
  let end: (() => Promise<void>) | undefined;

  before(async () => {
    scene = await startDefaultsScene();
    const reviews = { drafts: false };
    const routes = [
      { name: 'both', match: { kind: ['pr_created'] }, generals: ['code-review'], strategy: 'broadcast' },
    ];
    ({ mesh, dir, end } = await testMesh({
      nodes: [
        { ...PLACE, name: 'orchestrator', role: 'orchestrator', runsAppliedSets: true, overrides: { reviews, routes } },
        { ...PLACE, name: 'aggregator', role: 'aggregator' },
        { ...PLACE, name: 'east', role: 'general' },
        { ...PLACE, name: 'west', role: 'general', cluster: 'west' },
      ],
      env: scene.env,
      overrides: scene.overrides,
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
    scene.lab.hook({ url: `${mesh.url('aggregator')}/webhook/github`, secret: mesh.secret });
    await mkdir(join(dir, 'generals'));
  });
  after(async () => {
    await end?.();
    await scene.end();
  });

  async function apply(text: string): Promise<string> {
    await writeFile(join(dir, 'generals/routes.yaml'), text);
    const terminal = fakeTerminal({ cwd: dir });
    const code = await runCli(['apply', 'generals', '--socket', mesh.sockets.orchestrator ?? ''], terminal);
    return `exit ${code}\n${terminal.out()}${terminal.err()}`;
  }

  it('e2e / defaults / the configuration skips drafts, except where a repository says otherwise', async () => {
    const skipped = await scene.propose(mesh, 'acme/plain', { draft: true });
    assert.equal(skipped.received, '[]');
    assert.match(skipped.check, /draft/);
    assert.match((await scene.propose(mesh, 'acme/greedy', { draft: true })).received, PRIVATE);
  });

  it('e2e / defaults / one apply reaches three repositories and two clusters, and no repository lifts an exclusion', async () => {
    assert.match(await apply(DEFAULTS), /^exit 0.*\+ default reviews\.paths: added/s);
    for (const repository of REPOSITORIES) {
      const { tasks, received, receivedAboutThis } = await scene.propose(mesh, repository);
      assert.deepEqual(tasks.map(({ slot }) => slot).sort(), ['code-review-general@east', 'code-review-general@west']);
      assert.match(received, /readPlan/);
      assert.doesNotMatch(received, PRIVATE);
      const isOwn = repository === 'acme/own';
      const languages = ['French', 'German'].filter((language) => receivedAboutThis.includes(language));
      assert.deepEqual(languages, [isOwn ? 'French' : 'German'], repository);
    }
  });

  it('e2e / defaults / a mistake is refused with its line, and why names the source of each value', async () => {
    assert.match(
      await apply('reviews:\n  language: German\n  path: ["!private/**"]\n'),
      /^exit 2.*routes\.yaml:3: .*paths/s,
    );
    const { number, received } = await scene.propose(mesh, 'acme/own');
    assert.doesNotMatch(received, PRIVATE);
    const alice = scene.lab.as('alice', 'acme/own');
    await alice.comment(number, '/mindmesh why');
    const answer = await waitFor('the answer', async () => {
      const comments = await alice.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', {
        issue_number: number,
      });
      return comments.map(({ body }) => String(body)).find((body) => body.includes('comes from'));
    });
    assert.match(answer, /reviews\.drafts comes from the configuration of the node orchestrator$/m);
    assert.match(answer, /reviews\.language comes from \.mindmesh\.yaml$/m);
    assert.match(answer, /reviews\.paths comes from definitions version 1, applied by .* and \.mindmesh\.yaml$/m);
  });

  it('e2e / defaults / an approval promises no development that this mesh cannot do', async () => {
    const alice = scene.lab.as('alice', 'acme/plain');
    const issue_number = await alice.openIssue({ title: 'Add a list', body: 'With pages.' });
    await alice.comment(issue_number, '/mindmesh ok');
    const [reply] = await waitFor('the reply', async () => {
      const comments = await alice.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', { issue_number });
      return comments.length > 1 ? comments.slice(1) : undefined;
    });
    assert.match(String(reply?.body), /^Nothing will be built, because no node has `effects.pullRequests`/);
  });

  it('e2e / defaults / a set without them ends them', async () => {
    assert.match(await apply('routes: []\n'), /^exit 0.*- default reviews\.paths: removed/s);
    assert.match((await scene.propose(mesh, 'acme/plain')).received, PRIVATE);
  });
});
