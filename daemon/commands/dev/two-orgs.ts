import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ExplainView } from '#protocols/api/operator.ts';
import { hasCode } from '#protocols/errors.ts';
import { buildEventId, type EventId } from '#protocols/ids.ts';
import { lentEventId } from '#protocols/orgs/lent-work.ts';
import { ORG_FILES, writeOrgFile } from '../../adapters/credentials/org-files.ts';
import { createOrg, issueMemberFile, loadValidIssuer, replaceIssuer } from '../../adapters/credentials/org-folder.ts';
import { DevMesh, type DevMeshOptions } from './mesh.ts';
import { nodeFilePaths, ORGS } from './plan.ts';
import { pickPort } from './ports.ts';
import { followEvent, loadExamplePayload, sendPullRequestEvent } from './sample.ts';

/** `acme` has no security general, and `globex` lends it one. */
export interface TwoOrgs {
  readonly acme: DevMesh;
  readonly globex: DevMesh;
}

type CommonMeshOptions = Pick<DevMeshOptions, 'dir' | 'preferPorts' | 'launcher' | 'env' | 'socketPaths'>;

/** As in the default of `mesh.network`. Orgs that work together use one network. */
const NETWORK = 'mindmesh';
export const POLICY_FILE_NAME = 'orgs.yaml';

/** Creates both orgs with their keys, credentials and policies in the directory, but starts nothing. */
export async function prepareTwoOrgs(common: CommonMeshOptions): Promise<TwoOrgs> {
  const borders = { acme: await pickPort(), globex: await pickPort() };
  const [acme, globex] = [
    await prepareOrg('acme', borders.acme, common),
    await prepareOrg('globex', borders.globex, common),
  ];
  await writeFile(join(common.dir, 'acme', POLICY_FILE_NAME), renderAcmePolicy(globex.key, borders.globex));
  await writeFile(join(common.dir, 'globex', POLICY_FILE_NAME), renderGlobexPolicy(acme.key));
  return { acme: acme.mesh, globex: globex.mesh };
}

async function prepareOrg(
  org: keyof TwoOrgs,
  borderPort: number,
  common: CommonMeshOptions,
): Promise<{ readonly mesh: DevMesh; readonly key: string }> {
  const dir = join(common.dir, org);
  const overrides = {
    node: { org, demo: true },
    org: { policyFile: join(dir, POLICY_FILE_NAME) },
    border: { host: '127.0.0.1', port: borderPort },
    routing: { defaults: false, unrouted: UNROUTED[org] },
    routes: ROUTES[org],
  };
  const mesh = await DevMesh.prepare({ ...common, dir, nodes: ORGS[org], overrides });
  const now = Date.now() / 1_000;
  const keys = join(dir, 'keys');
  const { key, issuerFile } = await createOrg(keys, { org, network: NETWORK }, now).catch((error: unknown) => {
    // The directory is from an earlier run.
    if (hasCode(error, 'file-exists')) return replaceIssuer(keys, now);
    throw error;
  });
  const issuer = await loadValidIssuer(keys, issuerFile, now);
  for (const { role, peer, cluster, dir: home } of mesh.nodes) {
    if (role !== 'orchestrator') continue;
    const member = await issueMemberFile(issuer, { sub: peer, roles: [role], cluster, generals: ['*'] }, { now });
    await writeOrgFile(join(nodeFilePaths(home).data, 'org', ORG_FILES.credential), member);
  }
  return { mesh, key };
}

/** A general that each org offers. */
const UNROUTED = { acme: 'code-review', globex: 'security' } as const;

const ROUTES = {
  acme: [
    { name: 'reviews', match: { kind: 'pr_created' }, generals: ['code-review'] },
    { name: 'security', match: { kind: 'pr_created' }, generals: ['security'], orgs: ['self', 'globex'] },
    { name: 'closed', match: { kind: 'pr_closed' }, generals: ['security-general-at-globex'] },
  ],
  globex: [],
} as const;

function renderAcmePolicy(key: string, port: number): string {
  return `# What acme shares with other organisations, and what it does for them.
orgs:
  globex:
    keys: [${key}]
    addresses: ['127.0.0.1:${port}']
    share:
      - name: public-pull-requests
        kinds: [pr_created, pr_closed]
        fields: [text, details, ids]
        publish: true
tests:
  - share: { org: globex, general: security-general, kind: pr_created, repository: acme/app }
    expect: allow
  - share: { org: globex, general: security-general, kind: pr_created, repository: acme/app, private: true }
    expect: deny
`;
}

function renderGlobexPolicy(key: string): string {
  return `# What globex does for other organisations. It sends them no work.
orgs:
  acme:
    keys: [${key}]
    accept:
      - name: security-of-pull-requests
        generals: [security-general]
        kinds: [pr_created]
        approval: none
tests:
  - accept: { org: acme, general: security-general, kind: pr_created }
    expect: allow
  - accept: { org: acme, general: security-general, kind: pr_closed }
    expect: deny
`;
}

/** What happened to the two events of acme. */
export interface OrgsDemoResult {
  /** The event that globex answered, and the event that it became there. */
  readonly answered: { readonly event: EventId; readonly atGlobex: EventId };
  readonly refused: { readonly event: EventId; readonly reason: string };
}

/** Sends two events to acme: one that globex answers, and one that it rejects. */
export async function runTwoOrgsDemo({ acme }: TwoOrgs): Promise<OrgsDemoResult> {
  const payload = await loadExamplePayload();
  const opened = await sendPullRequestEvent(acme, payload);
  const closed = await sendPullRequestEvent(acme, { ...payload, action: 'closed' });
  const answer = await waitUntilSettled(acme, opened);
  const refusal = await waitUntilSettled(acme, closed);
  const lentBy = answer.tasks.map(({ result }) => result?.lentBy).find((each) => each !== undefined);
  const errors = refusal.tasks.flatMap(({ attempts }) => attempts.map(({ error = '' }) => error));
  const reason = errors.at(-1)?.replace('org-refused: ', '') ?? '';
  const atGlobex = lentBy === undefined ? buildEventId('org-acme', 'none') : lentEventId('acme', lentBy.task);
  return { answered: { event: opened, atGlobex }, refused: { event: closed, reason } };
}

/** The first answer needs the connection between the orgs, and perhaps a model. */
const SETTLE_TIMEOUT_MS = 60_000;

async function waitUntilSettled(mesh: DevMesh, eventId: EventId): Promise<ExplainView> {
  const view = await followEvent(mesh, eventId, { timeoutMs: SETTLE_TIMEOUT_MS });
  if (view?.settled === undefined) throw new Error(`event ${eventId} did not finish within ${SETTLE_TIMEOUT_MS} ms`);
  return view;
}
