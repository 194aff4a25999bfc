import type { Kind } from '../../../protocols/events/event.ts';
import type { SharedPart } from '../../../roles/policy/orgs/shared-parts.ts';

export const ORGS = ['acme', 'globex'] as const;
export type OrgName = (typeof ORGS)[number];
/** A third org. The policies of both others name it, and it lies. */
export const STRANGER = 'initech';

export function partnerOf(org: OrgName): OrgName {
  return org === 'acme' ? 'globex' : 'acme';
}

export const LENT = 'security-general';
export const OWN = 'triage-general';
export const KINDS = ['pr_created', 'issue_opened', 'issue_commented', 'needs_attention'] as const satisfies Kind[];
export type SimKind = (typeof KINDS)[number];

export interface Share {
  readonly kinds: readonly SimKind[];
  readonly fields: readonly SharedPart[];
  readonly isPrivate: boolean;
}

export interface Acceptance {
  readonly kinds: readonly SimKind[];
  readonly needsPerson: boolean;
}

/** What one org allows the other two. */
export interface Terms {
  /** What the partner gets. */
  readonly shares: readonly Share[];
  /** What the partner may ask of the lent general. */
  readonly accepts: readonly Acceptance[];
  /** Offers a day. */
  readonly offers: number;
  /** Tokens a day. */
  readonly tokens?: number;
  /** Whether the stranger may ask for the general too, for one kind and twice a day. */
  readonly hasStranger: boolean;
}

export const STRANGER_KIND: SimKind = 'issue_opened';
export const STRANGER_OFFERS = 2;

/** Returns the parts of an event that the partner may see; undefined for none. Judges without the code of the product. */
export function sharedParts(
  { shares }: Terms,
  event: { readonly kind: SimKind; readonly isPrivate: boolean },
): ReadonlySet<string> | undefined {
  const rule = shares.find(({ kinds, isPrivate }) => kinds.includes(event.kind) && (isPrivate || !event.isPrivate));
  return rule && new Set(['title', ...rule.fields]);
}

/** Returns the rule that lets an org ask for the lent general. */
export function acceptanceOf({ accepts, hasStranger }: Terms, org: string, kind: string): Acceptance | undefined {
  if (org === STRANGER) {
    return hasStranger && kind === STRANGER_KIND ? { kinds: [STRANGER_KIND], needsPerson: false } : undefined;
  }
  return accepts.find(({ kinds }) => kinds.some((each) => each === kind));
}

export function offersOf({ offers }: Terms, org: string): number {
  return org === STRANGER ? STRANGER_OFFERS : offers;
}

export interface PolicyFacts {
  readonly partner: OrgName;
  /** Public root keys by org. */
  readonly keys: Readonly<Record<string, string>>;
  /** Addresses of the partner's border. */
  readonly addresses: readonly string[];
  /** Adds a test that fails, so that the whole file must be refused. */
  readonly isBroken: boolean;
}

/** Writes the terms as `orgs.yaml`. JSON is YAML too. */
export function policyFile(terms: Terms, { partner, keys, addresses, isBroken }: PolicyFacts): string {
  const { shares, accepts, offers, tokens, hasStranger } = terms;
  const strangers = [{ generals: [LENT], kinds: [STRANGER_KIND], approval: 'none' }];
  const file = {
    orgs: {
      [partner]: {
        keys: [keys[partner]],
        ...(addresses.length > 0 && { addresses }),
        share: shares.map(({ kinds, fields, isPrivate }) => ({ kinds, fields, private: isPrivate })),
        accept: accepts.map(({ kinds, needsPerson }) => {
          return { generals: [LENT], kinds, approval: needsPerson ? 'person' : 'none' };
        }),
        quota: { offers, ...(tokens !== undefined && { tokens }) },
      },
      [STRANGER]: {
        keys: [keys[STRANGER]],
        ...(hasStranger && { accept: strangers }),
        quota: { offers: STRANGER_OFFERS },
      },
    },
    ...(isBroken && { tests: [{ accept: { org: 'umbrella', general: LENT, kind: 'pr_created' }, expect: 'allow' }] }),
  };
  return JSON.stringify(file, undefined, 1);
}
