import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { waitFor } from '../support/wait-for.ts';
import { PRIVATE, startDefaultsScene } from './defaults-scene.ts';
import { testMesh } from './mesh.ts';

const PLACE = { cluster: 'test', region: 'test', preferredPort: 0, generals: [], runsAppliedSets: true } as const;
const TYPO = '---\nwehn: {}\n---\nText.\n';

describe('an orchestrator that decides for the organisation, a second one, and a reviewer', () => {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-dir-'));
  let scene: Awaited<ReturnType<typeof startDefaultsScene>>;
  let mesh: DevMesh;
  let end: (() => Promise<void>) | undefined;

  const isReady = async (name: string) => (await fetch(`${mesh.url(name)}/ready`)).ok;
  const awaitHold = (name: string) =>
    waitFor(`the status of ${name} to say why work waits`, async () =>
      (await mesh.status(name)).concerns.find(({ problem }) =>
        /wait, because definitions\.dir of home.*typo\.md/s.test(problem),
      ),
    );
  const listInherited = async (name: string) =>
    (await mesh.status(name)).inherited?.map(({ key, from }) => `${key} from ${from}`) ?? [];
  const awaitInherited = (name: string, expected: readonly string[]) =>
    waitFor(`the inherited keys of ${name}`, async () => {
      assert.deepEqual(await listInherited(name), expected);
      return true;
    });

  async function stop(name: string): Promise<void> {
    const child = mesh.child(name);
    child?.signal('SIGTERM');
    await child?.exited;
  }

  async function restartHome(budgets: object): Promise<void> {
    const file = nodeFilePaths(mesh.node('home').dir).config;
    const config = JSON.parse(readFileSync(file, 'utf8'));
    writeFileSync(file, JSON.stringify({ ...config, model: { ...config.model, budgets } }));
    await stop('home');
    mesh.start('home');
    await mesh.waitUntilReady();
  }

  before(async () => {
    writeFileSync(join(dir, 'routes.yaml'), 'reviews:\n  paths: ["!private/**"]\n');
    writeFileSync(join(dir, 'typo.md'), TYPO);
    scene = await startDefaultsScene();
    const routes = [{ name: 'issue-opened', match: { kind: ['issue_opened'] }, generals: [] }];
    ({ mesh, end } = await testMesh({
      nodes: [
        { ...PLACE, name: 'home', role: 'orchestrator', overrides: { routes, definitions: { dir } } },
        { ...PLACE, name: 'orchestrator', role: 'orchestrator' },
        { ...PLACE, name: 'aggregator', role: 'aggregator' },
        { ...PLACE, name: 'reviewer', role: 'general', generals: ['code-review-general'] },
      ],
      env: scene.env,
      overrides: scene.overrides,
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
    scene.lab.hook({ url: `${mesh.url('aggregator')}/webhook/github`, secret: mesh.secret });
  });
  after(async () => {
    await end?.();
    await scene.end();
    rmSync(dir, { recursive: true });
  });

  it('e2e / org settings / a first install with an invalid file is not ready, and its reviews wait (T16)', async () => {
    await awaitHold('reviewer');
    assert.equal(await isReady('home'), false);
    const proposal = scene.propose(mesh, 'acme/plain');
    await waitFor('the review to be held', async () => {
      const [event] = await mesh.client('orchestrator').events({ kind: 'pr_created' });
      const explained = event && (await mesh.client('orchestrator').explain(event.eventId));
      return explained?.tasks.some(({ slot }) => slot === 'code-review-general');
    });
    rmSync(join(dir, 'typo.md'));
    const { received } = await proposal;
    assert.match(received, /readPlan/);
    assert.doesNotMatch(received, PRIVATE);
    assert.equal(await isReady('home'), true);
  });

  it('e2e / org settings / an install that is in use stays ready when it restarts with an invalid file', async () => {
    writeFileSync(join(dir, 'typo.md'), TYPO);
    await restartHome({});
    await awaitHold('home');
    assert.equal(await isReady('home'), true);
    rmSync(join(dir, 'typo.md'));
    await waitFor('the hold to end', async () =>
      (await mesh.status('reviewer')).concerns.every(({ about }) => about !== 'definitions'),
    );
  });

  it('e2e / org settings / the second orchestrator follows the routes of the first, and says so', async () => {
    const [first] = await mesh.client('orchestrator').routes();
    assert.deepEqual(
      [first?.name, first?.inheritedFrom, first?.orchestrators],
      ['issue-opened', 'home', ['home', 'orchestrator']],
    );
  });

  it('e2e / org settings / a budget holds on another node, and ends when it is removed (T16)', async () => {
    await restartHome({ day: { tokens: 1 } });
    await awaitInherited('reviewer', ['model.budgets.day from home']);
    // The check stays pending, which only the proposal of a draft accepts.
    const { received, check } = await scene.propose(mesh, 'acme/plain', { draft: true });
    assert.equal(received, '[]');
    assert.match(check, /budget/);
    await restartHome({});
    await awaitInherited('reviewer', []);
    assert.match((await scene.propose(mesh, 'acme/plain')).received, /readPlan/);
  });

  it('e2e / org settings / an outage of the orchestrator lifts nothing, until it is forgotten (T16)', async () => {
    await restartHome({ day: { tokens: 1 } });
    await stop('home');
    await stop('reviewer');
    mesh.start('reviewer');
    await awaitInherited('reviewer', ['model.budgets.day from home']);
    await waitFor('the orchestrator to be forgotten', () => mesh.client('orchestrator').forgetNode({ node: 'home' }));
    await awaitInherited('reviewer', []);
  });
});
