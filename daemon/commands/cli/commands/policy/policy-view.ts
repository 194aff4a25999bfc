import { plural } from '#lib/plural.ts';
import type { Concern } from '#protocols/api/operator.ts';
import type { PolicyExplanation } from '../../../../adapters/orgs/explain-policy.ts';
import { renderFacts } from '../../output/facts.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { renderConcerns } from '../../views/status.ts';

export interface PolicyTestView {
  readonly valid: boolean;
  readonly file: string;
  readonly orgs: readonly string[];
  readonly tests: number;
  /** Warnings that do not prevent the file from being used; absent if there are none. */
  readonly concerns?: readonly Concern[];
}

export const policyTestRendering: Rendering<PolicyTestView> = {
  names: ({ orgs }) => orgs,
  table: ({ file, orgs, tests, concerns }, display) => {
    const known = orgs.length === 0 ? 'lists no organisations' : `lists ${orgs.join(', ')}`;
    const passed = tests === 0 && concerns === undefined ? 'It has no tests.' : `${plural(tests, 'test')} passed.`;
    const verdict = `${sanitize(file)} is ${display.paint.green('valid')} and ${sanitize(known)}. ${passed}\n`;
    return concerns === undefined ? verdict : `${verdict}\n${renderConcerns(concerns, display)}`;
  },
};

export interface PolicyDecisionView extends PolicyExplanation {
  readonly direction: 'share' | 'accept';
  readonly org: string;
  /** The mesh's name for the repository that was typed. */
  readonly repository?: string;
}

export const policyDecisionRendering: Rendering<PolicyDecisionView> = {
  names: ({ allowed }) => [allowed ? 'allow' : 'deny'],
  table: (view, display) => {
    const { direction, org, allowed, rule = '', needsApproval, runs, code, reason = '', fix = '', leaves } = view;
    const { paint } = display;
    if (!allowed) return `${paint.red('denied')}: ${sanitize(reason)}\n${paint.bold('fix:')} ${sanitize(fix)}\n`;
    const approval = needsApproval === true ? ', after a person approves it' : '';
    const agent = runs === true ? ', including coding agent runs' : '';
    const scope = view.repository === undefined ? '' : ` for ${sanitize(view.repository)}`;
    const head = `${paint.green('allowed')}${scope} by ${sanitize(`orgs.${org}.${direction}, rule ${rule}`)}${agent}${approval}\n`;
    if (leaves === undefined) return head;
    const repository = code === true ? `A coding agent of ${org} may read the repository while it works.\n` : '';
    const diff =
      view.diff === true ? `${org} receives the diff of a pull request, without the files that reviews exclude.\n` : '';
    return `${head}${sanitize(diff + repository, '\n')}\n${sanitize(org)} receives:\n${renderFacts(flattenValues(leaves), display)}`;
  },
};

/** Lists the values of an event by path. Empty ones are skipped: they stand for fields that are not shared. */
function flattenValues(value: unknown, path = ''): [string, string][] {
  if (typeof value !== 'object' || value === null) {
    return value === '' || value === 0 || value === false ? [] : [[path, String(value)]];
  }
  return Object.entries(value).flatMap(([name, each]) => flattenValues(each, path === '' ? name : `${path}.${name}`));
}
