import { OrgNameSchema } from '../../../protocols/credential.ts';
import { parseSettings, problemsOf, type SettingsDocument } from '../../../protocols/settings/document.ts';
import { formatPath } from '../../../protocols/settings/issues.ts';
import type { Problem } from '../../../protocols/settings/problem.ts';
import { quotePatterns } from '../../../protocols/settings/quote-patterns.ts';
import { type OrgsFile, OrgsFileSchema, type Policy, policyOf } from './form.ts';
import { problemOfTest } from './run-test.ts';
import { unclearExclusions, withoutUnclearRules } from './unclear-exclusions.ts';

export type ReadPolicy =
  | { readonly ok: true; readonly policy: Policy; readonly tests: number; readonly warnings: readonly Problem[] }
  | { readonly ok: false; readonly problems: readonly Problem[] };

interface Options {
  /** Name of the file in problems. */
  readonly file: string;
  /** Name of this org. */
  readonly self?: string;
}

/** Reads `orgs.yaml` and runs its tests. One problem is enough to refuse the whole file; warnings are not. */
export function readPolicy(text: string, { file, self }: Options): ReadPolicy {
  const document = parseSettings(quotePatterns(text, ['repositories', 'labels']), file, OrgsFileSchema);
  const problemAt = (path: readonly PropertyKey[], text: string): Problem => ({
    source: { from: 'file', file, line: document.lineOf(path) },
    key: formatPath(path),
    text,
  });
  const wrong = [
    ...problemsOf(document, OrgsFileSchema),
    ...blankConditions(document).map((path) => problemAt(path, 'has no value: write one, or delete the key')),
  ];
  const parsed = OrgsFileSchema.safeParse(document.value);
  if (wrong.length > 0 || !parsed.success) return { ok: false, problems: wrong };
  const findings = [...nameFindings(parsed.data, self), ...keyFindings(parsed.data), ...ruleFindings(parsed.data)];
  const failedWith = (policy: Policy) =>
    parsed.data.tests.flatMap((test, at) => {
      const problem = problemOfTest(policy, test);
      return problem === undefined ? [] : [{ path: ['tests', at], text: problem }];
    });
  const located = (found: readonly Finding[]) => found.map(({ path, text }) => problemAt(path, text));
  const written = policyOf(parsed.data);
  const problems = located([...findings, ...failedWith(written)]);
  if (problems.length > 0) return { ok: false, problems };
  // Nodes have started with such exclusions, so neither they nor the tests that they break refuse the file.
  const policy = withoutUnclearRules(written);
  const failed = failedWith(policy);
  const warnings = located([...unclearExclusions(written), ...failed]);
  return { ok: true, policy, tests: parsed.data.tests.length - failed.length, warnings };
}

const MAY_BE_BLANK = /^(?:orgs|tests|orgs\.[^.]+\.(?:addresses|share|accept))$/;

/**
 * Elsewhere, a key without a value counts as not set. Here that would remove a condition from a rule, and so share more
 * than its author meant.
 */
function blankConditions({ blanks }: SettingsDocument): (readonly PropertyKey[])[] {
  return blanks.filter((path) => !MAY_BE_BLANK.test(formatPath(path)));
}

interface Finding {
  readonly path: readonly PropertyKey[];
  readonly text: string;
}

function nameFindings({ orgs }: OrgsFile, self: string | undefined): Finding[] {
  return Object.keys(orgs).flatMap((name) => {
    const path = ['orgs', name];
    if (name === self) return [{ path, text: 'is this organisation itself: name only others' }];
    const isName = OrgNameSchema.safeParse(name).success;
    const text = 'is not the name of an organisation: use lowercase letters, digits and -, at most 63';
    return isName ? [] : [{ path, text }];
  });
}

/** Whoever has the key of two orgs could speak for both. */
function keyFindings({ orgs }: OrgsFile): Finding[] {
  const owners = new Map<string, string>();
  return Object.entries(orgs).flatMap(([name, { keys }]) =>
    keys.flatMap((key) => {
      const owner = owners.get(key) ?? name;
      owners.set(key, owner);
      return owner === name ? [] : [{ path: ['orgs', name, 'keys'], text: `has a key of ${owner}` }];
    }),
  );
}

/** Decisions name their rule, so two rules of a list cannot share a name. */
function ruleFindings({ orgs }: OrgsFile): Finding[] {
  return Object.entries(orgs).flatMap(([org, { share, accept }]) =>
    Object.entries({ share, accept }).flatMap(([list, rules]) => {
      const names = rules.map(({ name }, at) => name ?? `${list}-${at + 1}`);
      return names.flatMap((name, at) => {
        const path = ['orgs', org, list, at];
        return names.indexOf(name) < at ? [{ path, text: `has the name ${name}, like a rule above` }] : [];
      });
    }),
  );
}
