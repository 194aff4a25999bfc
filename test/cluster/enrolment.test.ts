import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { joinOrg } from '../../daemon/adapters/credentials/join.ts';
import { createOrgKey } from '../../daemon/adapters/credentials/org-key.ts';
import { parseInvite } from '../../daemon/adapters/credentials/pasted-invite.ts';
import { loadIdentity } from '../../daemon/adapters/mesh/identity.ts';
import { waitFor } from '../support/wait-for.ts';
import { kubectl } from './kubectl.ts';
import { OrgPods } from './org-pods.ts';

/** For images and several starts of Node on a busy machine. */
const LONG_MS = 600_000;

describe('Pods of an organisation', { timeout: LONG_MS }, () => {
  let pods: OrgPods;
  before(async () => {
    pods = await OrgPods.start();
  });
  after(() => pods?.stop());

  it('cluster / enrolment / a Pod gets its credential for the token of its service account', async () => {
    await pods.logged(pods.orchestrator, /this node has a new credential/);
    await pods.logged(pods.general, /"org":"acme".*this node has a new credential/);
  });

  it('cluster / enrolment / a token for another audience is refused, and the log says why', async () => {
    await pods.logged(pods.otherAudience, /this Pod's service account token is invalid: .*audience.*mindmesh/);
  });

  it('cluster / enrolment / a Pod of a namespace that is not listed is refused, and the log says why', async () => {
    const { namespace } = pods.elsewhere;
    await pods.logged(
      pods.elsewhere,
      new RegExp(`org.pods of the issuer does not list the service account ${namespace}/default`),
    );
  });

  it('cluster / enrolment / an invite of one orchestrator works once, at whichever is asked', async () => {
    const { namespace } = pods.orchestrator;
    const [maker, other] = await pods.orchestrators();
    assert.ok(maker && other);
    const url = `http://${other.address}:8090/enrol`;
    const invite = ['mindmesh', 'org', 'invite', '--roles', 'general', '--url', url, '--output', 'json'];
    const printed = await kubectl(['--namespace', namespace, 'exec', maker.name, '--', ...invite]);
    const given = parseInvite(JSON.parse(printed).invite) ?? assert.fail(printed);
    const dir = await mkdtemp(join(tmpdir(), 'mindmesh-joining-'));
    try {
      const [first, second] = await Promise.all(['a', 'b'].map((name) => loadIdentity(join(dir, name))));
      assert.ok(first && second);
      const { node } = await joinOrg(given, first.identity);
      assert.deepEqual([node.iss, node.sub, node.roles], ['acme', first.identity.peer, ['general']]);
      await assert.rejects(joinOrg(given, second.identity), /used by another node/);
    } finally {
      await rm(dir, { recursive: true });
    }
  });

  it('cluster / enrolment / the border opens as soon as orgs.yaml names a partner, without a restart', async () => {
    const { namespace } = pods.orchestrator;
    const policy = `orgs: { globex: { keys: [${createOrgKey().key}] } }`;
    await kubectl(['create', 'configmap', 'mindmesh-partners', '-n', namespace, `--from-literal=orgs.yaml=${policy}`]);
    await pods.logged(pods.orchestrator, /the port for partner orgs is open/);
    const jsonpath = '--output=jsonpath={.spec.clusterIP}';
    const host = await kubectl(['--namespace', namespace, 'get', 'service', 'mindmesh-border', jsonpath]);
    // Kubernetes gives the file to one Pod after the other.
    await waitFor('somebody answers at the Service', async () => {
      const socket = connect({ host, port: 7947 });
      await once(socket, 'connect').finally(() => socket.destroy());
      return true;
    });
  });
});
