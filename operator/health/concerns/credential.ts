import { plural } from '#lib/plural.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';
import { type ConcernFacts, error, warning, withSubject } from './concern.ts';

/** Renewal starts 12 hours before expiry, so by then it has failed for an hour. */
const RENEWAL_OVERDUE_MS = 11 * HOUR_MS;
/** An issuing key is replaced by hand. */
const ISSUER_EXPIRY_WARNING_MS = 14 * DAY_MS;

/** The Pods of an install start together, so the issuer may not listen yet. */
const ENROLMENT_GRACE_MS = 60_000;

const RENEW_FIX =
  'Start an issuer of the org, or get a new credential: run `mindmesh join` with an invite, or `mindmesh org issue`. In Kubernetes, run the command that `mindmesh org invite` prints.';

/** What a node reports when it cannot connect to the others. */
const DISCONNECTION = [
  ...['rejections', 'isolation', 'undelivered-work', 'absent-nodes', 'absent-partners', 'readiness', 'missing-copies'],
  ...[
    'missing-aggregator',
    'missing-orchestrator',
    'unoffered-generals',
    'retention-holds',
    'stalled-reviews',
    'oldest-open-event',
  ],
];

export function checkCredential(facts: ConcernFacts): Concern[] {
  const { self, credential, refusal } = facts;
  const cause = facts.isUnproven && { explains: DISCONNECTION };
  const refused =
    refusal === undefined ? [] : [{ ...withSubject('refused', error('org', refusal.message, refusal.fix)), ...cause }];
  if (credential === undefined) return refused;
  const { org, leftMs = Number.POSITIVE_INFINITY, problem, fix = RENEW_FIX } = credential;
  const why = problem === undefined ? '' : `: ${problem}`;
  const { issuerOrg = self.org } = credential;
  const obtainFix =
    issuerOrg === self.org
      ? fix
      : `Set \`node.org: ${issuerOrg}\` on this node and the others of its mesh, and restart them. Or remove the issuing key, if it is not meant for this node.`;
  const mayStillCome = facts.uptimeMs < ENROLMENT_GRACE_MS && credential.fix === undefined && issuerOrg === self.org;
  return [
    ...refused,
    ...(org === self.org
      ? []
      : [
          warning(
            'org',
            `the credential belongs to the org ${org}, but node.org is ${self.org}`,
            `Set node.org to ${org}.`,
          ),
        ]),
    ...(credential.leftMs === undefined && !mayStillCome
      ? [warning('org', `this node cannot get a credential${why}`, obtainFix)]
      : []),
    ...(leftMs <= 0 ? [describeExpiry(why, fix, facts)] : []),
    ...checkOverdueRenewal(leftMs, why).map((concern) => withSubject('expiry', concern)),
  ];
}

/** Such a node counts for nothing, so its own report reaches nobody (T2). */
export function checkUnprovenNodes({ unproven = [] }: ConcernFacts): Concern[] {
  return unproven.map(({ card: { name, cluster, roles }, problem }) => {
    const invite = `mindmesh org invite --roles ${roles.join(',')} --cluster ${cluster}`;
    const fix = `Run \`${invite}\` on an issuer, and the command that it prints on ${name}. If the node was removed permanently, run \`mindmesh peers forget ${name}\`.`;
    const concern = warning('org', `node ${name} gets no work, because it has no valid credential: ${problem}`, fix);
    // A node that has lost its disk has a new key, and its old one is absent.
    const explains = [`absent-nodes/mesh/${cluster}/${name}`, 'isolation'];
    return { ...withSubject(`${cluster}/${name}`, concern), explains };
  });
}

function describeExpiry(why: string, fix: string, { credential, revocations }: ConcernFacts): Concern {
  // If no issuer responds, its absence is the cause, and must stay listed.
  const isRejected = revocations?.isRequired === true && credential?.fix !== undefined;
  const problem = `the credential of this node has expired, so other ${isRejected ? 'nodes' : 'orgs'} reject this node${why}`;
  const explains = ['credential/org/refused', ...(isRejected ? DISCONNECTION : ['absent-partners'])];
  return { ...withSubject('expiry', error('org', problem, fix)), explains };
}

export function checkIssuingKey({ credential, revocations }: ConcernFacts): Concern[] {
  const { issuerLeftMs: leftMs = ISSUER_EXPIRY_WARNING_MS } = credential ?? {};
  if (leftMs >= ISSUER_EXPIRY_WARNING_MS) return checkReplacedKeys(credential?.unrevokedKeys);
  const fix =
    'Run `mindmesh org issuer` on the machine with the root key, and copy the new issuing key, which lasts ten years, to each issuer: see docs/credentials.md#rotate-the-issuing-key.';
  if (leftMs > 0) return [warning('org', `the issuing key expires in ${formatRemaining(leftMs, DAY_MS, 'day')}`, fix)];
  const who = revocations?.isRequired ? 'nodes and partners reject each other' : 'partners reject your nodes';
  const problem = `the issuing key has expired: this node cannot issue or renew credentials, without which ${who}`;
  const explains = ['credential', ...(revocations?.isRequired ? DISCONNECTION : ['absent-partners'])];
  return [{ ...error('org', problem, `${fix} The nodes then renew their credentials by themselves.`), explains }];
}

export function checkReplacedKeys(ids: readonly string[] = []): Concern[] {
  if (ids.length === 0) return [];
  const problem = `${plural(ids.length, 'replaced issuing key')} can still issue credentials, for example from a backup`;
  const fix = `Run \`mindmesh org revoke -- ${ids.join(' ')}\` on the machine with the root key, but first read docs/credentials.md#revoke-the-old-key.`;
  return [withSubject('replaced', warning('org', problem, fix))];
}

function checkOverdueRenewal(leftMs: number, why: string): Concern[] {
  if (leftMs <= 0 || leftMs >= RENEWAL_OVERDUE_MS) return [];
  const problem = `the credential of this node expires in ${formatRemaining(leftMs, HOUR_MS, 'hour')} and has not been renewed${why}`;
  return [warning('org', problem, `${RENEW_FIX} Other orgs reject a node whose credential has expired.`)];
}

function formatRemaining(ms: number, unit: number, name: string): string {
  return plural(Math.ceil(ms / unit), name);
}
