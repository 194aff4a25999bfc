import { ERRORS, type ErrorCode, type Facts } from '../../protocols/errors.ts';

type Expected<C extends ErrorCode> = { readonly [K in keyof Facts<C>]?: string | number | RegExp };

/**
 * Matches the text of an error where only that is left of it, as on a terminal. The wording comes from the table of errors.
 * @param facts values, or patterns without anchors that they contain; other facts may be anything
 */
export function errorPattern<C extends ErrorCode>(code: C, facts: Expected<C> = {}): RegExp {
  const expected = new Map<string, unknown>(Object.entries(facts));
  const parts = ERRORS[code].text.split(/\{(\w+)\}/).map((part, index) => {
    if (index % 2 === 0) return RegExp.escape(part);
    const fact = expected.get(part);
    if (fact === undefined) return '.*';
    return fact instanceof RegExp ? `.*(?:${fact.source}).*` : RegExp.escape(String(fact));
  });
  return new RegExp(parts.join(''));
}
