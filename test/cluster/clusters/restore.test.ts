// The home cluster loses its namespaces and a volume, and recovers as docs/kubernetes.md says.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, describe, test } from 'node:test';
import { stringify } from 'yaml';
import type { StatusView } from '../../../protocols/api/operator.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { blocksOf, readSection } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { manual } from '../installs/operator.ts';
import { assertAnswers } from './checks.ts';
import { startForge } from './forge.ts';
import { WAIT_MS } from './incident.ts';
import { prepareWork } from './open-work.ts';
import { IMAGE, openPair, REQUIRED } from './pair.ts';

const SECTION = readSection('docs/kubernetes.md', '## Back up and restore');
const [BACK_UP = '', REPLACE_VOLUME = '', BY_SCRIPT = '', BY_HELM = '', ...OTHERS] = blocksOf(SECTION, 'sh');
const DELETE_NAMESPACES = 'kubectl delete namespaces --selector app.kubernetes.io/part-of=mindmesh --timeout=3m';
const SCALE = 'kubectl scale -n mindmesh-agents statefulset/generals --replicas';

const pair = await openPair(import.meta.filename, { hasIncident: false });
const { home, eu, standIns } = pair;
const forge = await startForge();
after(forge.stop);
const work = await prepareWork(home, forge);
after(work.stop);

/** Writes the directories of one organisation, for Helm and for the script. */
async function writeDirectory(): Promise<void> {
  await home.type('mindmesh org init acme --folder ../acme');
  const secret = randomBytes(32).toString('hex');
  const [ops, agents] = [{ ...work.settings.ops, ...REQUIRED }, work.settings.agents];
  pair.configure('../acme', { ...work.keys, 'mesh-secret': secret }, ops, agents);
  const node = { cluster: 'acme' };
  const values = {
    expose: { address: NODE_ADDRESS, type: 'NodePort' },
    settings: { shared: { ...ops, node } },
  };
  await home.type('mkdir acme && cp -r ../acme/keys acme && chmod 600 acme/keys/*');
  pair.write('acme/values.yaml', stringify(values));
  await home.type('mindmesh init --helm acme/values.yaml');
}

const readPeer = async () => (await home.mindmesh<StatusView>('status')).peer;

describe('cluster / clusters / restore', { timeout: 1_800_000 }, () => {
  let peer = '';
  let known: Awaited<ReturnType<typeof work.read>>;
  let posted: readonly string[] = [];

  test('a mesh with an added cluster, a finding, an approval and an applied set is backed up', async () => {
    assert.deepEqual(OTHERS, []);
    await writeDirectory();
    await home.type(manual('--wait --namespace mindmesh'));
    pair.write('eu.yaml', JSON.stringify({ keys: standIns.keys.eu, settings: { agents: standIns.settings.eu } }));
    await eu.type((await pair.invite('helm upgrade')).replace('--wait', '--wait --values eu.yaml'));
    // Its node copies all records. While it is stopped, only the backup can return them.
    await eu.type(`${SCALE}=0`);
    await work.propose('alice');
    await work.requestApproval();
    [peer, known] = [await readPeer(), await work.read()];
    assert.partialDeepStrictEqual(known, { findings: [{ state: 'open' }], approvals: [{ state: 'open' }] });
    await home.type(BACK_UP);
    // The backup does not know this review.
    await work.propose('bob');
    posted = await work.listPosted();
  });

  test('Helm restores it after all namespaces were deleted', async () => {
    await home.type(DELETE_NAMESPACES);
    assert.doesNotMatch(await home.type('kubectl get namespaces'), /mindmesh/);
    await home.type(BY_HELM);
    assert.deepEqual([await readPeer(), await work.read()], [peer, known]);
  });

  test('the added cluster returns without an invite', async () => {
    await eu.type(`${SCALE}=1`);
    await assertAnswers(pair);
  });

  test('a review from after the backup is repeated, but nothing is posted twice', async () => {
    await work.awaitReview(2);
    assert.deepEqual(await work.listPosted(), posted);
  });

  test('an orchestrator without its volume gets everything from its peers', async () => {
    await home.type(REPLACE_VOLUME);
    const isReplaced = async () => {
      assert.notEqual(await readPeer(), peer);
      assert.deepEqual(await work.read(), known);
      return true;
    };
    await waitFor('the new node to catch up', isReplaced, WAIT_MS);
    await assertAnswers(pair);
  });

  test('the script restores it in an empty cluster, after it has rejected a truncated backup', async () => {
    peer = await readPeer();
    await home.type(`${BACK_UP}helm uninstall mindmesh --namespace mindmesh\n${DELETE_NAMESPACES}`);
    assert.match((await home.attempt(`${BY_SCRIPT.trim()} --no-volumes`)).stderr, /--restore is for a home cluster/);
    await home.type('head -c -20 backup.gz > truncated.gz');
    const options = `--image ${IMAGE} --expose ${NODE_ADDRESS} --expose-type NodePort`;
    const { stderr } = await home.attempt(`${BY_SCRIPT.replace('backup.gz', 'truncated.gz').trim()} ${options}`);
    assert.match(stderr, /is damaged.*truncated\.gz was not restored/s);
    await home.type(BY_SCRIPT);
    assert.deepEqual([await readPeer(), await work.read()], [peer, known]);
    assert.doesNotMatch(
      await home.type('kubectl get configmap mindmesh -n mindmesh -ojsonpath={.data}'),
      /awaitRestore/,
    );
    await assertAnswers(pair);
  });

  test('the approval still starts its comment, which is the only new post', async () => {
    await work.approve();
    assert.equal((await work.listPosted()).length, posted.length + 1);
  });
});
