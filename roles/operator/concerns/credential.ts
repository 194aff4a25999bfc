import { plural } from '../../../lib/plural.ts';
import type { Concern } from '../../../protocols/api/operator.ts';
import { DAY_MS, HOUR_MS } from '../../../protocols/time.ts';
import { type ConcernFacts, error, warning } from './concern.ts';

/** Renewal starts 12 hours before expiry, so by then it has failed for an hour. */
export const RENEWAL_OVERDUE_MS = 11 * HOUR_MS;
/** An issuing key is replaced by hand. */
export const ISSUER_EXPIRY_WARNING_MS = 14 * DAY_MS;

const RENEW_FIX =
  'Start an issuer of the org, or get a new credential: run `mindmesh join` with an invite, or `mindmesh org issue`. In Kubernetes, run the command that `mindmesh org invite` prints.';

export function checkCredential({ self, credential, refusal }: ConcernFacts): Concern[] {
  const refused = refusal === undefined ? [] : [error('org', refusal.message, refusal.fix)];
  if (credential === undefined) return refused;
  const { org, leftMs = Number.POSITIVE_INFINITY, problem, issuerLeftMs = ISSUER_EXPIRY_WARNING_MS } = credential;
  const why = problem === undefined ? '' : `: ${problem}`;
  const { issuerOrg = self.org } = credential;
  const obtainFix =
    issuerOrg === self.org
      ? RENEW_FIX
      : `Set \`node.org: ${issuerOrg}\` on this node and the others of its mesh, and restart them. Or remove the issuing key, if it is not meant for this node.`;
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
    ...(credential.leftMs === undefined ? [warning('org', `this node cannot get a credential${why}`, obtainFix)] : []),
    ...(leftMs <= 0
      ? [error('org', `the credential of this node has expired, so other orgs reject this node${why}`, RENEW_FIX)]
      : []),
    ...checkOverdueRenewal(leftMs, why),
    ...(issuerLeftMs < ISSUER_EXPIRY_WARNING_MS
      ? [
          warning(
            'org',
            issuerLeftMs > 0
              ? `the issuing key expires in ${formatRemaining(issuerLeftMs, DAY_MS, 'day')}`
              : 'the issuing key has expired: this node cannot issue or renew credentials',
            'Create a new issuing key on the machine with the root key (`mindmesh org issuer`), and copy it to each issuer: see docs/credentials.md#rotate-the-issuing-key.',
          ),
        ]
      : []),
  ];
}

export function checkOverdueRenewal(leftMs: number, why = ''): Concern[] {
  if (leftMs <= 0 || leftMs >= RENEWAL_OVERDUE_MS) return [];
  const problem = `the credential of this node expires in ${formatRemaining(leftMs, HOUR_MS, 'hour')} and has not been renewed${why}`;
  return [warning('org', problem, `${RENEW_FIX} Other orgs reject a node whose credential has expired.`)];
}

function formatRemaining(ms: number, unit: number, name: string): string {
  return plural(Math.ceil(ms / unit), name);
}
