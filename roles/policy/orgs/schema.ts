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
  name: ruleName.optional().describe('The name by which decisions refer to the rule. It must be unique in its list.'),
  kinds: nonEmptyList(KindSchema)
    .optional()
    .describe('A [condition](docs/organisations.md#how-rules-decide) on the event’s kind.'),
  repositories: repositories
    .optional()
    .describe('A [condition](docs/organisations.md#how-rules-decide) on the event’s repository.'),
  labels: labels.optional().describe('A [condition](docs/organisations.md#how-rules-decide) on the event’s labels.'),
  severity: nonEmptyList(SeveritySchema)
    .optional()
    .describe('A [condition](docs/organisations.md#how-rules-decide) on the event’s severity.'),
  generals: nonEmptyList(generalNameSchema)
    .optional()
    .describe(
      'A [condition](docs/organisations.md#how-rules-decide) on the partner’s general that would get the event.',
    ),
  fields: listOf(
    z.enum(SHARED_PARTS, {
      error: `must be one of ${SHARED_PARTS.join(', ')}; title, kind, severity and time are always shared`,
    }),
  )
    .default([])
    .describe('The [parts of the event](docs/organisations.md#what-data-leaves-your-organisation) to send.'),
  private: z.boolean().default(false).describe('Whether the rule matches private events as well as public ones.'),
  publish: z
    .boolean()
    .default(false)
    .describe(
      'Whether the partner’s findings are shown on the pull request, and [count for its check](docs/organisations.md#reviews-of-pull-requests).',
    ),
  code: z.boolean().default(false).describe('Whether the partner’s coding agent may read the repository.'),
  /** Has no default, which would change the digest of every policy. */
  diff: z
    .boolean()
    .optional()
    .describe('Whether the partner may read the [diff](docs/organisations.md#share-the-diff).'),
});

const AcceptRuleSchema = z.strictObject({
  name: ruleName.optional().describe('The name by which decisions refer to the rule. It must be unique in its list.'),
  generals: nonEmptyList(generalNameSchema).describe('The names of your generals that the partner may use.'),
  kinds: nonEmptyList(KindSchema)
    .optional()
    .describe('A [condition](docs/organisations.md#how-rules-decide) on the event’s kind.'),
  approval: z
    .enum(['person', 'none'])
    .default('person')
    .describe('With `person`, one of your people must approve each task first. With `none`, no approval is needed.'),
  runs: z.boolean().default(false).describe('Whether your coding agent may do the partner’s task.'),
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
  keys: nonEmptyList(
    z.string().regex(/^[\w-]{43}$/, 'is not a valid root key: expected 43 letters, digits, - and _'),
  ).describe('The partner’s public root keys.'),
  network: z.string().min(1).max(64).optional().describe('The partner’s network name.'),
  addresses: listOf(address).default([]).describe('The partner’s orchestrators, as `HOST[:PORT]`.'),
  share: listOf(ShareRuleSchema)
    .default([])
    .describe('The [rules](docs/organisations.md#how-rules-decide) for the events that you send.'),
  accept: listOf(AcceptRuleSchema).default([]).describe('The rules for the tasks that you accept.'),
  quota: z
    .strictObject({
      offers: amount
        .default(1_000)
        .describe(
          'The [daily limit](docs/organisations.md#quotas) on the number of tasks that you do for the partner.',
        ),
      bytes: sizeInBytes.prefault('100MiB').describe('The daily limit on the total size of those tasks.'),
      tokens: amount.optional().describe('The daily limit on the tokens that those tasks use.'),
      usd: z.number().nonnegative().optional().describe('The daily limit on the cost of those tasks, in US dollars.'),
    })
    .prefault({}),
  keepDays: z
    .int()
    .min(1)
    .max(3_650)
    .default(7)
    .describe(
      'The number of days for which you [keep the text of the partner’s tasks](docs/organisations.md#what-you-keep-of-a-partner).',
    ),
});

const exampleFields = {
  org: z.string().describe('The name of the partner.'),
  kind: KindSchema.describe('The kind of the event.'),
  general: generalNameSchema.describe('The general that would get the event.'),
};

const TestSchema = z
  .strictObject({
    share: z
      .strictObject({
        ...exampleFields,
        repository: z.string().default('').describe('The repository of the event.'),
        labels: listOf(z.string()).default([]).describe('The labels of the event.'),
        severity: SeveritySchema.optional().describe('The severity of the event.'),
        private: z.boolean().default(false).describe('Whether the event is private.'),
      })
      .optional(),
    accept: z.strictObject(exampleFields).optional(),
    expect: z.enum(['allow', 'deny']).describe('The decision that your rules must reach: `allow` or `deny`.'),
  })
  .refine(
    ({ share, accept }) => (share === undefined) !== (accept === undefined),
    'must have exactly one of share and accept',
  );
export type PolicyTest = z.output<typeof TestSchema>;

/** Schema of `orgs.yaml`. */
export const OrgsFileSchema = z.strictObject({
  orgs: z
    .record(z.string(), OrgSchema)
    .default({})
    .describe('Maps the name of each partner to [its keys](docs/reference/orgs-yaml.md#keys-of-a-partner).'),
  tests: listOf(TestSchema)
    .default([])
    .describe(
      'Example events that your rules must allow or deny. Each entry has either `share`, for an event that you would send, or `accept`, for one that a partner would send.',
    ),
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
