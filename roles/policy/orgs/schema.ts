import * as z from 'zod';
import { KindSchema, SeveritySchema } from '#protocols/events/event.ts';
import { BORDER_PORT } from '#protocols/orgs/border.ts';
import {
  INVALID_REPOSITORY_MESSAGE,
  isEventRepository,
  readRepositoryPattern,
} from '#protocols/repositories/repository-pattern.ts';
import { normalizePattern } from '#protocols/settings/pattern.ts';
import { generalNameSchema } from '#protocols/settings/route-schema.ts';
import { sizeInBytes } from '#protocols/settings/size.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { SHARED_PARTS } from './shared-parts.ts';

/** An empty list would match nothing, although its author probably means everything. */
function nonEmptyList<T extends z.ZodType>(item: T) {
  return listOf(item).refine((items) => items.length > 0, 'is empty: add an item, or delete the key');
}

const repositories = nonEmptyList(
  z
    .string()
    .refine((text) => [text, readRepositoryPattern(text)].some(isRepositoryRule), INVALID_REPOSITORY_MESSAGE)
    .transform(readRepositoryPattern),
);

function isRepositoryRule(pattern: string): boolean {
  return isEventRepository(pattern.replace(/^!/, ''));
}

/** A lone `*` matches every label, even one with a slash. */
function normalizeLabel(text: string): string {
  return normalizePattern(text)
    .toLowerCase()
    .replace(/^(!?)\*$/, '$1**');
}

const labels = nonEmptyList(
  z
    .string()
    .regex(/^!?\s*[^,\s!][^,]*$/, 'is not a valid label: write each label on its own line')
    .transform(normalizeLabel),
);

const ruleName = z
  .string()
  .regex(/^[\w.-]{1,63}$/, 'is not a valid rule name: use at most 63 letters, digits and . _ -');

const ShareRuleSchema = z.strictObject({
  name: ruleName.optional(),
  kinds: nonEmptyList(KindSchema).optional(),
  repositories: repositories.optional(),
  labels: labels.optional(),
  severity: nonEmptyList(SeveritySchema).optional(),
  /** Generals of the other org. */
  generals: nonEmptyList(generalNameSchema).optional(),
  fields: listOf(
    z.enum(SHARED_PARTS, {
      error: `must be one of ${SHARED_PARTS.join(', ')}; title, kind, severity and time are always shared`,
    }),
  ).default([]),
  private: z.boolean().default(false),
  /** Findings of the other org are shown on the pull request. */
  publish: z.boolean().default(false),
  /** A coding agent of the other org may read the repository while it works on a task. */
  code: z.boolean().default(false),
  /** Shares the diff of a pull request with its event. No default, which would change the digest of every policy. */
  diff: z.boolean().optional(),
});

const AcceptRuleSchema = z.strictObject({
  name: ruleName.optional(),
  /** Generals of this org. */
  generals: nonEmptyList(generalNameSchema),
  kinds: nonEmptyList(KindSchema).optional(),
  approval: z.enum(['person', 'none']).default('person'),
  /** The developer may have a coding agent do the work, in a run of this org. */
  runs: z.boolean().default(false),
});

const HOST_AND_PORT = /^(?:\[([\da-fA-F:.]+)\]|([A-Za-z0-9](?:[\w.-]*\w)?\.?))(?::(\d{1,5}))?$/;

const address = z.string().transform((text, ctx) => {
  const [, v6, name, port = String(BORDER_PORT)] = HOST_AND_PORT.exec(text.trim()) ?? [];
  const host = v6 ?? name;
  if (host !== undefined && Number(port) > 0 && Number(port) < 65_536) return { host, port: Number(port) };
  ctx.addIssue({
    code: 'custom',
    message: `is not a valid address: expected HOST[:PORT], such as mesh.example.org or 192.0.2.7:${BORDER_PORT}`,
  });
  return z.NEVER;
});

const amount = z.int().nonnegative();

const OrgSchema = z.strictObject({
  keys: nonEmptyList(z.string().regex(/^[\w-]{43}$/, 'is not a valid root key: expected 43 letters, digits, - and _')),
  network: z.string().min(1).max(64).optional(),
  addresses: listOf(address).default([]),
  share: listOf(ShareRuleSchema).default([]),
  accept: listOf(AcceptRuleSchema).default([]),
  quota: z
    .strictObject({
      offers: amount.default(1_000),
      bytes: sizeInBytes.prefault('100MiB'),
      tokens: amount.optional(),
      usd: z.number().nonnegative().optional(),
    })
    .prefault({}),
  keepDays: z.int().min(1).max(3_650).default(7),
});

const exampleFields = { org: z.string(), kind: KindSchema, general: generalNameSchema };

const TestSchema = z
  .strictObject({
    share: z
      .strictObject({
        ...exampleFields,
        repository: z.string().default(''),
        labels: listOf(z.string()).default([]),
        severity: SeveritySchema.optional(),
        private: z.boolean().default(false),
      })
      .optional(),
    accept: z.strictObject(exampleFields).optional(),
    expect: z.enum(['allow', 'deny']),
  })
  .refine(
    ({ share, accept }) => (share === undefined) !== (accept === undefined),
    'must have exactly one of share and accept',
  );
export type PolicyTest = z.output<typeof TestSchema>;

/** Schema of `orgs.yaml`. */
export const OrgsFileSchema = z.strictObject({
  orgs: z.record(z.string(), OrgSchema).default({}),
  tests: listOf(TestSchema).default([]),
});
export type OrgsFile = z.output<typeof OrgsFileSchema>;

type NamedRule<T> = Omit<T, 'name'> & { readonly name: string };
type OrgEntry = z.output<typeof OrgSchema>;
export type ShareRule = NamedRule<z.output<typeof ShareRuleSchema>>;
export type AcceptRule = NamedRule<z.output<typeof AcceptRuleSchema>>;

/** What the policy says about another org. */
export interface OrgRules extends Omit<OrgEntry, 'share' | 'accept'> {
  readonly share: readonly ShareRule[];
  readonly accept: readonly AcceptRule[];
}

/** Keyed by org name. */
export type Policy = ReadonlyMap<string, OrgRules>;

export const NO_POLICY: Policy = new Map();

/** Names rules without a name of their own `share-1`, `accept-2` and so on. */
export function buildPolicy({ orgs }: OrgsFile): Policy {
  return new Map(
    Object.entries(orgs).map(([name, org]) => [
      name,
      { ...org, share: assignRuleNames(org.share, 'share'), accept: assignRuleNames(org.accept, 'accept') },
    ]),
  );
}

function assignRuleNames<T extends { readonly name?: string }>(rules: readonly T[], list: string): NamedRule<T>[] {
  return rules.map((rule, index) => ({ ...rule, name: rule.name ?? `${list}-${index + 1}` }));
}
