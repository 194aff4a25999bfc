import type { Mistake } from '#protocols/definitions/file-problems.ts';
import { OrgNameSchema } from '#protocols/orgs/credential.ts';
import { isOwnerAndName } from '#protocols/repositories/repository-pattern.ts';
import { collectProblems, parseSettings, type SettingsDocument } from '#protocols/settings/document.ts';
import { formatPath } from '#protocols/settings/issues.ts';
import { findNearest } from '#protocols/settings/nearest.ts';
import { BLANK_MESSAGE } from '#protocols/settings/off.ts';
import { hasEmbeddedExclusion } from '#protocols/settings/pattern.ts';
import type { Problem } from '#protocols/settings/problem.ts';
import { quotePatterns } from '#protocols/settings/quote-patterns.ts';
import { decideAccept, decideShare } from './decide.ts';
import type { PolicyTest, ShareRule } from './schema.ts';
import { buildPolicy, type OrgsFile, OrgsFileSchema, type Policy } from './schema.ts';

export type PolicyReadResult =
  | { readonly ok: true; readonly policy: Policy; readonly tests: number; readonly warnings: readonly Problem[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

interface ReadPolicyOptions {
  /** Name of the file in problems. */
  readonly file: string;
  /** Name of this org. */
  readonly self?: string;
}

/** Reads `orgs.yaml` and runs its tests. Any problem rejects the whole file; warnings do not. */
export function readPolicy(text: string, { file, self }: ReadPolicyOptions): PolicyReadResult {
  const document = parseSettings(quotePatterns(text, ['repositories', 'labels']), file, OrgsFileSchema);
  const createProblem = (path: readonly PropertyKey[], text: string): Problem => ({
    source: { from: 'file', file, line: document.lineOf(path) },
    key: formatPath(path),
    text,
  });
  const schemaProblems = [
    ...collectProblems(document, OrgsFileSchema),
    ...findBlankConditions(document).map((path) => createProblem(path, BLANK_MESSAGE)),
  ];
  const parsed = OrgsFileSchema.safeParse(document.value);
  if (schemaProblems.length > 0 || !parsed.success) return { ok: false, problems: schemaProblems };
  const issues = [...checkOrgNames(parsed.data, self), ...checkOrgKeys(parsed.data), ...checkRuleNames(parsed.data)];
  const runTests = (policy: Policy) =>
    parsed.data.tests.flatMap((test, index) => {
      const problem = runPolicyTest(policy, test);
      return problem === undefined ? [] : [{ path: ['tests', index], text: problem }];
    });
  const toProblems = (found: readonly Mistake[]) => found.map(({ path, text }) => createProblem(path, text));
  const declared = buildPolicy(parsed.data);
  const problems = toProblems([...issues, ...runTests(declared)]);
  if (problems.length > 0) return { ok: false, problems };
  // A rule with an unclear exclusion is dropped, which allows less. So it, and the tests that it breaks, only warn.
  const policy = withoutUnclearRules(declared);
  const failed = runTests(policy);
  const warnings = toProblems([...findUnclearExclusions(declared), ...failed]);
  return { ok: true, policy, tests: parsed.data.tests.length - failed.length, warnings };
}

const BLANK_ALLOWED = /^(?:orgs|tests|orgs\.[^.]+\.(?:addresses|share|accept))$/;

/**
 * Elsewhere, a key without a value usually counts as not set. Here that would remove a condition from a rule, and so share more
 * than its author meant.
 */
function findBlankConditions({ blanks }: SettingsDocument): (readonly PropertyKey[])[] {
  return blanks.filter((path) => !BLANK_ALLOWED.test(formatPath(path)));
}

function checkOrgNames({ orgs }: OrgsFile, self: string | undefined): Mistake[] {
  return Object.keys(orgs).flatMap((name) => {
    const path = ['orgs', name];
    if (name === self) return [{ path, text: 'is this organisation itself: list only other organisations' }];
    const isName = OrgNameSchema.safeParse(name).success;
    const text = 'is not a valid organisation name: use at most 63 lowercase letters, digits and -';
    return isName ? [] : [{ path, text }];
  });
}

/** The holder of a key that two orgs share could impersonate both. */
function checkOrgKeys({ orgs }: OrgsFile): Mistake[] {
  const owners = new Map<string, string>();
  return Object.entries(orgs).flatMap(([name, { keys }]) =>
    keys.flatMap((key) => {
      const owner = owners.get(key) ?? name;
      owners.set(key, owner);
      return owner === name ? [] : [{ path: ['orgs', name, 'keys'], text: `contains a key that ${owner} also uses` }];
    }),
  );
}

/** Decisions name their rule, so two rules of a list cannot share a name. */
function checkRuleNames({ orgs }: OrgsFile): Mistake[] {
  return Object.entries(orgs).flatMap(([org, { share, accept }]) =>
    Object.entries({ share, accept }).flatMap(([list, rules]) => {
      const names = rules.map(({ name }, index) => name ?? `${list}-${index + 1}`);
      return names.flatMap((name, index) => {
        const path = ['orgs', org, list, index];
        return names.indexOf(name) < index ? [{ path, text: `has the duplicate name ${name}` }] : [];
      });
    }),
  );
}

/** Returns why a test of the policy fails; undefined if it passes. */
function runPolicyTest(policy: Policy, { share, accept, expect }: PolicyTest): string | undefined {
  const example = share ?? accept;
  if (example === undefined) return undefined;
  // A misspelt org is always denied, so the test would prove nothing.
  const suggestion = policy.has(example.org) ? undefined : findNearest(example.org, [...policy.keys()]);
  if (suggestion !== undefined) return `names the unknown org ${example.org}; did you mean ${suggestion}?`;
  const verdict = share ? decideShare(policy, share) : decideAccept(policy, example);
  if (verdict.allowed)
    return expect === 'allow' ? undefined : `expects deny, but the rule ${verdict.rule.name} allows it`;
  return expect === 'deny' ? undefined : `expects allow, but ${verdict.reason}. ${verdict.fix}`;
}

/** Finds exclusions that would exclude nothing, like `!payroll` without its owner. */
function findUnclearExclusions(policy: Policy): Mistake[] {
  return [...policy].flatMap(([org, { share }]) =>
    share.flatMap((rule, index) =>
      checkRuleExclusions(rule).map(({ path, text }) => ({
        path: ['orgs', org, 'share', index, ...path],
        text: `${text}; until then the rule ${rule.name} shares nothing`,
      })),
    ),
  );
}

/** Fails closed: it is unknown what such a rule was meant to exclude. */
function withoutUnclearRules(policy: Policy): Policy {
  const isClear = (rule: ShareRule) => checkRuleExclusions(rule).length === 0;
  return new Map([...policy].map(([org, rules]) => [org, { ...rules, share: rules.share.filter(isClear) }]));
}

function checkRuleExclusions({ repositories = [], labels = [] }: ShareRule): Mistake[] {
  const isUnclear = (pattern: string) => pattern.includes('!') && !isOwnerAndName(pattern.slice(1));
  const repository = 'excludes no repository: write !owner/name, or !owner/* for all of an owner';
  const label = 'has several patterns: write each on its own line';
  return [
    ...repositories.flatMap((each, index) =>
      isUnclear(each) ? [{ path: ['repositories', index], text: repository }] : [],
    ),
    ...labels.flatMap((each, index) => (hasEmbeddedExclusion(each) ? [{ path: ['labels', index], text: label }] : [])),
  ];
}
