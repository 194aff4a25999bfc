/** A second evaluator of `orgs.yaml`, written only from docs/organisations.md. It reads the file's values. */

export interface RawRule {
  readonly kinds?: readonly string[];
  readonly repositories?: readonly string[];
  readonly labels?: readonly string[];
  readonly severity?: readonly string[];
  readonly generals?: readonly string[];
  readonly private?: boolean;
  readonly approval?: 'person' | 'none';
}

export interface RawQuestion {
  readonly kind: string;
  readonly repository: string;
  readonly labels: readonly string[];
  readonly severity?: string;
  readonly general: string;
  readonly private: boolean;
}

/** Returns the position of the first rule that allows sharing; -1 if none does. */
export function naiveShare(rules: readonly RawRule[], asked: RawQuestion): number {
  return rules.findIndex((rule) => {
    if (rule.kinds && !rule.kinds.includes(asked.kind)) return false;
    if (rule.severity && !rule.severity.includes(asked.severity ?? 'none')) return false;
    if (rule.generals && !rule.generals.includes(asked.general)) return false;
    if (rule.repositories && !patternsFit(rule.repositories, [asked.repository])) return false;
    if (rule.labels && !patternsFit(rule.labels, asked.labels)) return false;
    const isHidden = /^(security_alert|access_changed|project_changed|run_requested|other)$/.test(asked.kind);
    return rule.private === true || !(asked.private || isHidden || asked.repository === '');
  });
}

export function naiveAccept(rules: readonly RawRule[], asked: Pick<RawQuestion, 'kind' | 'general'>): number {
  return rules.findIndex(({ kinds, generals = [] }) => {
    return generals.includes(asked.general) && (kinds === undefined || kinds.includes(asked.kind));
  });
}

function patternsFit(patterns: readonly string[], names: readonly string[]): boolean {
  let isNamed = false;
  let needsName = false;
  for (const pattern of patterns) {
    const isExclusion = pattern[0] === '!';
    const form = regexOf(isExclusion ? pattern.slice(1) : pattern);
    const fits = names.some((name) => form.test(name));
    if (isExclusion && fits) return false;
    if (!isExclusion) needsName = true;
    if (!isExclusion && fits) isNamed = true;
  }
  return isNamed || !needsName;
}

const FORMS = new Map<string, RegExp>();

function regexOf(pattern: string): RegExp {
  const known = FORMS.get(pattern);
  if (known !== undefined) return known;
  const source = pattern === '*' ? '.*' : RegExp.escape(pattern).replaceAll('\\*', '[^/]*');
  const form = new RegExp(`^${source}$`, 'i');
  FORMS.set(pattern, form);
  return form;
}
