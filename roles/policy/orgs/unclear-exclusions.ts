import { isOwnerAndName } from '../../../protocols/repositories/repository-pattern.ts';
import { hasEmbeddedExclusion } from '../../../protocols/settings/pattern.ts';
import type { Policy, ShareRule } from './schema.ts';

interface UnclearExclusion {
  readonly path: readonly PropertyKey[];
  readonly text: string;
}

/** Finds exclusions that would exclude nothing, like `!payroll` without its owner. */
export function findUnclearExclusions(policy: Policy): UnclearExclusion[] {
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
export function withoutUnclearRules(policy: Policy): Policy {
  const isClear = (rule: ShareRule) => checkRuleExclusions(rule).length === 0;
  return new Map([...policy].map(([org, rules]) => [org, { ...rules, share: rules.share.filter(isClear) }]));
}

function checkRuleExclusions({ repositories = [], labels = [] }: ShareRule): UnclearExclusion[] {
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
