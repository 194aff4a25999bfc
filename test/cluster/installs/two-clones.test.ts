// Two operators change one Helm install from their own clones, as docs/kubernetes.md says.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { writeChart } from '../../../scripts/build/packages/kubernetes.ts';
import { installHelm } from '../../../scripts/build/packages/programs.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { blocksOf, fillIn, readSection } from '../../journeys/manual.ts';
import { startSlackLab } from '../../support/slack-lab.ts';
import { waitFor } from '../../support/wait-for.ts';
import { type Forge, startForge } from '../clusters/forge.ts';
import { kubectl } from '../kubectl.ts';
import { type FirstReview, prepareFirstReview, WAIT_MS } from './first-review.ts';
import { manual, mindmesh, REPOSITORY } from './operator.ts';

const CHECK = 'mindmesh init --helm acme/values.yaml';
const INSTALL = manual('--wait --namespace mindmesh');
const PUSH = `git -C acme add . && git -C acme -c user.name=Ada -c user.email=ada@example.org commit -qm Change
  git -C acme push -q origin HEAD`;

const slack = await startSlackLab({ postIntervalMs: 0, host: NODE_ADDRESS });

describe('cluster / installs / two clones', { timeout: 1_200_000 }, () => {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-clones-'));
  const read = (file: string) => readFileSync(join(dir, file), 'utf8');
  const write = (file: string, text: string) => writeFileSync(join(dir, file), text);
  let forge: Forge;
  let guide: FirstReview;
  let oldToken = '';

  async function assertOnlyNewTokenWorks(): Promise<true> {
    const host = await kubectl(['get', 'service/mindos-orchestrator', '-nmindmesh', '-ojsonpath={.spec.clusterIP}']);
    const listPeers = (token: string) =>
      guide.type(`ORCHESTRATOR_API_URL=http://${host}:8090 MINDMESH_TOKEN=${token.trim()} mindmesh peers || true`);
    assert.match(await listPeers(read('second/acme/keys/admin-token')), /mindos-orchestrator-0/);
    assert.match(await listPeers(oldToken), /^error: .*token/);
    return true;
  }

  before(async () => {
    process.env.PATH = `${dirname(await installHelm())}:${process.env.PATH}`;
    writeChart(join(dir, 'mindmesh-chart-0.7.0.tgz'), '0.7.0', `${REPOSITORY}:0.7.0`);
    forge = await startForge();
    guide = await prepareFirstReview(forge, dir, '## Install with Helm', 2);
    await guide.type(`${guide.commands}
      git init -q --bare origin && git init -q acme && git -C acme remote add origin "$PWD/origin"
      ${PUSH}
      git clone -q origin second/acme`);
    oldToken = read('acme/keys/admin-token');
  });

  after(async () => {
    await Promise.all([guide?.stop(), forge?.stop(), slack.stop()]);
    rmSync(dir, { recursive: true });
  });

  test('the second clone replaces the admin token and the key of the model, and commits neither', async () => {
    write('second/new-key', 'the-next-key\n');
    await guide.replaceKey('the-next-key');
    const commands = blocksOf(readSection('docs/kubernetes.md', '### Change a key'), 'sh').toReversed();
    await guide.type(`cd second\n${commands.join('')}${PUSH}`);
    assert.equal(await guide.type('git -C second/acme ls-files'), '.gitignore\nvalues.yaml\n');
    await waitFor('the new token to replace the old one', assertOnlyNewTokenWorks, WAIT_MS);
  });

  test('the first clone adds Slack: the old token stays refused, and the new key stays in use', async () => {
    await guide.type('git -C acme pull -q origin HEAD');
    const address = `\n  shared:\n    slack: { baseUrl: '${slack.baseUrl}' }\n`;
    write('acme/values.yaml', fillIn(read('acme/values.yaml'), { '\n  shared:\n': address }));
    write('bot-token', slack.token);
    write('app-token', slack.appToken);
    const [setUp] = blocksOf(readSection('docs/asking.md', '## Ask in Slack'), 'sh');
    await guide.type(`${fillIn(setUp, { U0123ABCDEF: slack.people.ada }).trim()} --helm acme/values.yaml\n${INSTALL}`);
    await waitFor('Slack', async () => /Slack +connected/.test(await mindmesh('mindmesh', 'status')), WAIT_MS);

    // A new Pod reads the Secrets as they are now, while a running one may lag behind.
    await guide.type(`kubectl rollout restart -n mindmesh-agents statefulset/generals
      kubectl rollout status -n mindmesh-agents statefulset/generals`);
    await assertOnlyNewTokenWorks();
    await guide.assertReviewed();
  });

  test('the check rejects a setting that stops the generals, and a rollback brings them back', async () => {
    const mistake = '\nsettings:\n  agents: { tools: { kubernetes: { showValues: ["*_HOST"] } } }\n';
    write('acme/values.yaml', fillIn(read('acme/values.yaml'), { '\nsettings:\n': mistake }));
    assert.match(await guide.type(`${CHECK} || echo "exit $?"`), /showValues.*exit 2/s);

    await guide.type(fillIn(INSTALL, { '--wait ': '' }));
    const describeGenerals = () => kubectl(['get', 'pod/generals-0', '-n', 'mindmesh-agents']);
    await waitFor('the generals to fail', async () => /Error|CrashLoop/.test(await describeGenerals()), WAIT_MS);
    await guide.type(manual('helm rollback'));
    assert.match(await describeGenerals(), /1\/1 +Running/);
    await assertOnlyNewTokenWorks();
  });
});
