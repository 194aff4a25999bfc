import { isOwnerAndName } from '../../../protocols/repository-pattern.ts';
import { hidesExclusion } from '../../../protocols/settings/pattern.ts';
import type { Policy, ShareRule } from './form.ts';

interface Unclear {
  readonly path: readonly PropertyKey[];
  readonly text: string;
}

/** Finds exclusions that would exclude nothing, like `!payroll` without its owner. */
export function unclearExclusions(policy: Policy): Unclear[] {
  return [...policy].flatMap(([org, { share }]) =>
    share.flatMap((rule, at) =>
      unclearIn(rule).map(({ path, text }) => ({
        path: ['orgs', org, 'share', at, ...path],
        text: `${text}; until then the rule ${rule.name} shares nothing`,
      })),
    ),
  );
}

/** Nobody knows what such a rule was meant to keep back. */
export function withoutUnclearRules(policy: Policy): Policy {
  const isClear = (rule: ShareRule) => unclearIn(rule).length === 0;
  return new Map([...policy].map(([org, rules]) => [org, { ...rules, share: rules.share.filter(isClear) }]));
}

function unclearIn({ repositories = [], labels = [] }: ShareRule): Unclear[] {
  const isUnclear = (pattern: string) => pattern.includes('!') && !isOwnerAndName(pattern.slice(1));
  const repository = 'excludes no repository: write !owner/name, or !owner/* for all of an owner';
  const label = 'has several patterns: write each on its own line';
  return [
    ...repositories.flatMap((each, at) => (isUnclear(each) ? [{ path: ['repositories', at], text: repository }] : [])),
    ...labels.flatMap((each, at) => (hidesExclusion(each) ? [{ path: ['labels', at], text: label }] : [])),
  ];
}
