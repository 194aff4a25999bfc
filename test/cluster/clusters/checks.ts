// What must hold for a cluster that has joined, however it did.
import assert from 'node:assert/strict';
import { JOINED_FILE } from '../../../daemon/node/config/joined.ts';
import type { PeerView, StatusView } from '../../../protocols/api/operator.ts';
import type { ApprovalLine } from '../../../protocols/api/people.ts';
import { API_PORT, NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { readToolResults } from '../../support/alerting/detective.ts';
import type { ModelServer } from '../../support/model-servers/model-server.ts';
import { waitFor } from '../../support/wait-for.ts';
import { knock } from '../knock.ts';
import { awaitTriage, CAUSE, sendAlert, WAIT_MS } from './incident.ts';
import { type Pair, page } from './pair.ts';
import type { Site } from './site.ts';
import { FLAG_ALERT } from './stand-ins.ts';

const DATA = '/var/lib/mindmesh';

/** Pods of the second cluster reach only the node of the first, and nothing reaches the second. */
export async function assertSeparated({ home, eu }: Pair): Promise<void> {
  const findDns = async (site: Site) =>
    `${await site.type('kubectl get pods -n kube-system -ojsonpath={.items[0].status.podIP}')}:53`;
  const [homeDns, euDns] = await Promise.all([findDns(home), findDns(eu)]);
  const [homeApi, euApi] = [`${NODE_ADDRESS}:${API_PORT}`, `${eu.cluster.nodeAddress}:${API_PORT}`];
  const node = 'node --input-type=module';
  const results = await Promise.all([
    eu.type(`kubectl exec -i -n shop deployment/orders -- ${node}`, knock([homeDns, euDns, euApi], homeApi)),
    home.type(`kubectl exec -i -n payments deployment/ledger -- ${node}`, knock([euDns, euApi], homeDns)),
    home.type(node, knock([euDns, euApi], homeDns)),
  ]);
  assert.deepEqual(results, ['silence open open open\n', 'silence silence open\n', 'silence silence open\n']);
}

/** `mindmesh ask --cluster eu` is answered, by the only node of that name. */
export async function assertAnswers({ home }: Pair): Promise<void> {
  const isConnected = async () => {
    const nodes = (await home.mindmesh<PeerView[]>('peers')).filter(({ name }) => name === 'generals-0.eu');
    assert.deepEqual(
      nodes.map(({ live, connected }) => live && connected),
      [true],
    );
    return true;
  };
  await waitFor('the second cluster to connect', isConnected, WAIT_MS);
  await home.mindmesh('ask "Is anything wrong?" --cluster=eu --wait=2m');
}

/** An alert is investigated in the second cluster, follows its cause into the first, and reaches Slack. */
export async function assertInvestigated({ home, standIns: { models, slack } }: Pair): Promise<void> {
  const findTools = ({ requests }: ModelServer, text: string) => {
    const results = requests.flatMap(({ body }) => readToolResults(body));
    return [...new Set(results.filter((result) => result.text.includes(text)).map(({ name }) => name))];
  };
  const result = await awaitTriage(home, await sendAlert('OrdersFail', 'shop/orders'));
  assert.deepEqual([result.cluster, result.engine, result.incomplete], ['eu', 'model', undefined]);
  assert.deepEqual(findTools(models.eu, 'answered 503'), ['kube_logs']);
  assert.deepEqual(findTools(models.eu, CAUSE), ['ask_general']);
  assert.deepEqual(findTools(models.home, CAUSE), ['kube_logs']);
  const isPosted = () => {
    const thread = slack.messages().find(({ title, text }) => `${title} ${text}`.includes('OrdersFail'));
    return slack.messages().some(({ threadTs, text }) => thread && threadTs === thread.ts && text.includes(CAUSE));
  };
  await waitFor('the cause in the thread of the alert', isPosted, WAIT_MS);
}

/** The second cluster cannot approve even its own request, which the first can, nor invite a node that could. */
export async function assertCannotApprove({ home, eu, standIns }: Pair): Promise<void> {
  const event = await sendAlert(FLAG_ALERT, 'web/checkout');
  const findRequest = async (site: Site) => (await site.mindmesh<ApprovalLine[]>('approvals ls'))[0];
  const { subject, textHash } = await waitFor('a request for approval', () => findRequest(eu), WAIT_MS);
  const approve = `approvals approve '${subject}' ${textHash}`;
  await assert.rejects(eu.mindmesh(approve), /record-refused/);
  await assert.rejects(eu.mindmesh('org invite --roles orchestrator --url http://127.0.0.1'), /org-key-missing/);
  assert.equal((await waitFor('the request at home', () => findRequest(home), WAIT_MS)).state, 'open');
  assert.deepEqual(standIns.disabledFlags, []);
  await home.mindmesh(approve);
  await awaitTriage(home, event);
  assert.deepEqual(standIns.disabledFlags, ['new-checkout']);
}

export async function assertSurvivesDeletion(pair: Pair, site: Site): Promise<void> {
  const address = await site.readPod('.status.podIP');
  await site.replacePod();
  assert.notEqual(await site.readPod('.status.podIP'), address);
  await assertAnswers(pair);
}

/** Revokes the node, which must hold the alert of `assertInvestigated`, and gets no later one. */
export async function assertRevocationHolds({ home, eu }: Pair): Promise<void> {
  const holds = async (word: string) => (await eu.type(eu.inPod(`sh -c 'grep -rls ${word} ${DATA} || true'`))) !== '';
  assert.equal(await holds('OrdersFail'), true);
  await home.type(page('org revoke'));
  assert.equal((await awaitTriage(home, await sendAlert('AfterRevocation', 'search/indexer'))).cluster, 'acme');
  assert.equal(await holds('AfterRevocation'), false);
  await assert.rejects(eu.mindmesh('org verify'), /revoked/);
  await eu.type('kubectl wait --for=condition=Ready=false --timeout=2m -n mindmesh-agents pod/generals-0');
  assert.match(await eu.type(eu.inPod('mindmesh status')), /^generals-0\.eu is revoked/);
  assert.equal(await eu.readPod('.status.containerStatuses[0].restartCount'), '0');
}

/**
 * Deletes the volume. The home cluster reports that the Pod's invite is used, until the cluster has joined with a new one.
 * @param start the first words of the printed command with which it joins
 */
export async function assertRejoins(pair: Pair, start: string): Promise<void> {
  const { home, eu } = pair;
  const listProblems = async () =>
    (await home.mindmesh<StatusView>('status')).concerns.map(({ problem }) => problem).join('\n');
  await eu.type(page('kubectl delete'));
  const refusal = /cluster eu: its invite was already used by generals-0\.eu/;
  await waitFor('the refusal in the status at home', async () => refusal.test(await listProblems()), WAIT_MS);
  assert.match(await home.type('kubectl logs -n mindmesh mindos-orchestrator-0'), /refused a join/);
  assert.match(await eu.type(await pair.invite(start)), /No cause was found/);
  assert.doesNotMatch(await listProblems(), /tried to join|cluster eu/);
}

/** The Pod has started with its credential, although another node has used its invite. */
export async function assertKeptCredential({ home, eu }: Pair): Promise<void> {
  assert.match(await eu.type('kubectl logs -n mindmesh-agents generals-0 -c join'), /the invite was not used/);
  await eu.mindmesh('org verify');
  assert.doesNotMatch(JSON.stringify((await home.mindmesh<StatusView>('status')).concerns), /tried to join/);
}

/**
 * Starts a second node in the Pod of the revoked one, with its settings and the mesh secret, but a new key. It gets
 * nothing, and the used invite does not help.
 * @param joining the command with which the cluster joined
 */
export async function assertNewKeyRefused({ home, eu }: Pair, joining: string): Promise<void> {
  const invite = readInvite(joining);
  const dir = `${DATA}/new-key`;
  const config = JSON.stringify({ mesh: { port: 0 }, http: { host: '127.0.0.1', general: { port: 0 } } });
  const variables = `MINDMESH_DATA_DIR=${dir} MINDMESH_CONFIG=${dir}/mindmesh.yaml MINDMESH_SOCKET=${dir}/socket`;
  const newNode = `env -i PATH=/usr/local/bin:/usr/bin:/bin ${variables} mindmesh`;
  await eu.type(
    eu.inPod('sh -e'),
    `mkdir -m 700 ${dir} ${dir}/org
    cp ${DATA}/org/${JOINED_FILE} ${dir}/org
    echo '${config}' > ${dir}/mindmesh.yaml
    ${newNode} run < /dev/null > ${dir}/log 2>&1 &`,
  );
  const readStatus = async (): Promise<StatusView> => JSON.parse(await eu.type(eu.inPod(`${newNode} status -o json`)));
  const { peer } = await waitFor('the new node', readStatus, WAIT_MS);
  const isRefused = async () => {
    const log = await home.type('kubectl logs -n mindmesh mindos-orchestrator-0');
    return log.split('\n').some((line) => line.includes(peer) && line.includes('presented no credential'));
  };
  await waitFor('the home cluster to refuse the new key', isRefused, WAIT_MS);
  const { stdout, stderr } = await eu.attempt(eu.inPod(`${newNode} join ${invite} -o json`));
  assert.match(stdout + stderr, /enrolment-refused/);
  assert.equal((await readStatus()).log.logs, 1);
}

/** Returns the quoted invite in a printed command. */
export function readInvite(command: string): string {
  return /'http[^']+'/.exec(command)?.[0] ?? assert.fail(command);
}

export async function assertRemoved({ eu }: Pair): Promise<void> {
  const list = 'kubectl get namespaces,persistentvolumes,clusterroles,clusterrolebindings --no-headers';
  const isEmpty = async () => {
    assert.doesNotMatch(await eu.type(list), /mindmesh/);
    return true;
  };
  await waitFor('the node and its volume to be deleted', isEmpty, WAIT_MS);
}
