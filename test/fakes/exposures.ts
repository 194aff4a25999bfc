import type { Variant } from '../../protocols/records/experiment-records.ts';
import type { RemarkOutcomes } from '../../protocols/records/outcome-records.ts';
import { AT } from './records.ts';

/** Returns one of the variants `a` and `b` of the route `review`. */
export function variantOf(name: string, fields: Partial<Variant> = {}): Variant {
  const setup = { generals: ['security-general'], strategy: 'round_robin' };
  return { route: 'review', name, design: '0123abcd', names: ['a', 'b'], ...setup, ...fields };
}

/** Returns remarks of a general on Go, each at a pull request of its own. The first `fixed` of them were fixed. */
export function remarksOf(general: string, count: number, fixed: number, fields: Partial<RemarkOutcomes> = {}) {
  const { repository = 'acme/app' } = fields;
  return Array.from({ length: count }, (_, i): RemarkOutcomes => {
    const outcomes = i < fixed ? ['posted', 'fixed'] : ['posted'];
    const place = { subject: `${repository}#${general}-${i}`, id: `${i}`, repository, language: 'Go' };
    return { ...place, since: AT, general, model: 'a-model', outcomes, ...fields };
  });
}
