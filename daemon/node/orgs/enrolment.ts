import { BoundedMap } from '#lib/bounded-map.ts';
import { STARTUP_GRACE_MS } from '#operator/health/concerns/concern.ts';
import { type AskRequest, type AskResult, DEFAULT_ASKED_GENERAL } from '#protocols/api/ask.ts';
import { MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { toEnrolmentPort, type Welcome } from '#protocols/orgs/enrolment.ts';
import type { CredentialHolder } from '#roles/ports/orgs/credentials.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { Issuer, type PodReview } from '../../adapters/credentials/issuer.ts';
import { RefusedJoins } from '../../adapters/credentials/refused-joins.ts';
import type { Routes } from '../../web/http/app.ts';
import { enrolmentRoutes } from '../../web/http/routes/enrolment.ts';
import { HttpServer } from '../../web/http/server.ts';
import type { Config } from '../config/config.ts';
import { createFirstSecret } from '../config/first-secret.ts';
import type { Core } from '../core.ts';
import { loadNodeHistory } from './node-history.ts';
import { requireBeforeJoin } from './required-credentials.ts';

/** Audience of the token that docs/kubernetes.md mounts into a Pod. */
const POD_AUDIENCE = 'mindmesh';

const TEST_QUESTION = 'This is a connection test. Use no tools, and reply with one sentence that you are ready.';
/** A node that requests test questions more often gets the last one again. */
const TEST_INTERVAL_MS = 10_000;
const MAX_TESTED_NODES = 1_000;

type Ask = (request: AskRequest) => Promise<AskResult>;

export function openRefusedJoins({ org }: Config, { runtime, roster, revoked, store }: Core): Promise<RefusedJoins> {
  return RefusedJoins.open(org.dir, {
    runtime,
    findName: (peer) => getRow(store.tables, 'cards', peer)?.card.name,
    listRunning: () =>
      roster
        .members()
        .flatMap(({ peer, live, presence }) =>
          live && !presence.draining && !revoked.has(peer) ? [presence.card] : [],
        ),
  });
}

/** Returns the route for enrolments and renewals. It rejects all requests until this node has an issuing key. */
export function composeEnrolment(config: Config, core: Core, refusedJoins: RefusedJoins, ask: Ask): Routes {
  const { org, mesh } = config;
  const { dir, issuerFile } = org;
  const { membership, record, runtime, orgPeers } = core;
  const getSecret = createSecretSource(config, core);
  const welcome = async (): Promise<Welcome> => {
    return { network: mesh.network, peers: listAddresses(core), exposed: mesh.expose, secret: await getSecret() };
  };
  let pods: PodReview | undefined;
  const issuer = new Issuer(
    { dir, issuerFile },
    {
      credentials: membership.credentials,
      record,
      runtime,
      refusedJoins,
      admit: (peer) => requireBeforeJoin(config, core, peer),
      welcome,
      pods: async () => {
        pods ??= await createPodReview(config);
        return pods;
      },
      askTestQuestion: createTestAsker(core, ask),
      others: (request) => orgPeers.enrol(request),
      recall: (peer) => loadNodeHistory(peer, { dir, tables: core.store.tables, record }),
      recallAtPeers: async (peer) => orgPeers.recall(peer, listWitnesses(peer, core)),
    },
  );
  orgPeers.serveInvites((request) => issuer.enrolHere(request));
  return enrolmentRoutes((request) => issuer.enrol(request));
}

/** @throws MeshError `enrolment-refused` until this node has met its peers, because it may have been away itself */
function listWitnesses(returning: PeerId, { roster, card, mesh, isReady }: Core): PeerId[] {
  if (!isReady() || mesh.listeningMs() < STARTUP_GRACE_MS)
    throw new MeshError(
      'enrolment-refused',
      { problem: 'the issuer is still catching up with its peers' },
      { fix: 'Wait: the node asks again.' },
    );
  const others = roster.members().filter(({ peer, live }) => live && peer !== card.peer && peer !== returning);
  return others.map(({ peer }) => peer);
}

/**
 * Returns the secret that a redeemed invite passes on. A single node generates it for its first member. One that lists
 * its peers does not, because a secret would disconnect them.
 */
function createSecretSource({ mesh, org }: Config, core: Core): () => Promise<string | undefined> {
  if (mesh.secret !== undefined || mesh.peers.length > 0) return async () => mesh.secret?.reveal();
  const adopt = async () => {
    const secret = await createFirstSecret(org.dir);
    core.secrets.add(secret);
    core.mesh.adoptSecret(secret);
    core.runtime.log.info({ dir: org.dir }, 'generated mesh.secret for the first invited node');
    return secret;
  };
  let adopted: Promise<string> | undefined;
  return () => {
    adopted ??= adopt().catch((error: unknown) => {
      adopted = undefined;
      throw error;
    });
    return adopted;
  };
}

/** Returns the server that has only that route, for other networks; none unless `mesh.expose` is set. */
export function exposeEnrolment({ mesh, http }: Config, core: Core, route: Routes): HttpServer[] {
  if (mesh.expose === undefined) return [];
  const address = { host: http.host, port: toEnrolmentPort(mesh.expose.port) };
  const parts = {
    authenticate: async () => undefined,
    log: core.runtime.log,
    meter: core.metrics,
    redact: core.redact,
  };
  return [new HttpServer({ surface: 'enrolment', address, version: core.card.version }, { ...parts, routes: [route] })];
}

/** A general may not write events, so it chooses neither the text nor the cluster. */
function createTestAsker({ runtime }: Core, ask: Ask): (holder: CredentialHolder) => Promise<AskResult> {
  const tests = new BoundedMap<PeerId, { readonly at: number; readonly asked: Promise<AskResult> }>(MAX_TESTED_NODES);
  return ({ peer, cluster, generals }) => {
    const at = runtime.monotonic();
    const last = tests.get(peer);
    if (last !== undefined && at - last.at < TEST_INTERVAL_MS) return last.asked;
    const general = generals.some((name) => ['*', DEFAULT_ASKED_GENERAL].includes(name)) ? undefined : generals[0];
    const asked = ask({ question: TEST_QUESTION, general, clusters: [cluster], by: 'org-verify' });
    tests.set(peer, { at, asked });
    asked.catch(() => tests.delete(peer));
    return asked;
  };
}

/** Loads the Kubernetes client only if Pods are listed. */
async function createPodReview({ org, mesh, node }: Config): Promise<PodReview | undefined> {
  if (org.pods.length === 0 || mesh.secret === undefined) return undefined;
  const { KubeClient } = await import('../../adapters/kube/client.ts');
  const { findCluster } = await import('../../adapters/kube/find-cluster.ts');
  const { verifyServiceAccountToken } = await import('../../adapters/kube/token-review.ts');
  const client = new KubeClient({ namespace: 'default' }, { config: findCluster() });
  const accountOf = (token: string) => verifyServiceAccountToken(token, POD_AUDIENCE, client);
  return { cluster: node.cluster, rights: org.pods, secret: mesh.secret.reveal(), reviewToken: accountOf };
}

/** Addresses at which other machines reach this node, or else those at which it listens. */
function listAddresses({ mesh, identity: { peer } }: Core): string[] {
  const announced = mesh.reachability().addresses ?? [];
  return announced.length > 0 ? announced.map((address) => `${address}/p2p/${peer}`) : [...mesh.addresses()];
}
