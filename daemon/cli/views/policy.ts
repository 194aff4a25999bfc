import type { Concern } from '../../../protocols/api/operator.ts';
import type { SharedEvent } from '../../../protocols/border.ts';
import { clean } from '../output/clean.ts';
import { facts } from '../output/facts.ts';
import type { Rendering } from '../output/rendering.ts';
import { plural } from '../output/words.ts';
import { concernList } from './status.ts';

export interface TestedPolicyView {
  readonly valid: boolean;
  readonly file: string;
  readonly orgs: readonly string[];
  readonly tests: number;
  /** Problems with which the file is still used; absent if there are none. */
  readonly concerns?: readonly Concern[];
}

export const testedPolicyRendering: Rendering<TestedPolicyView> = {
  names: ({ orgs }) => orgs,
  table: ({ file, orgs, tests, concerns }, display) => {
    const known = orgs.length === 0 ? 'names no organisation' : `names ${orgs.join(', ')}`;
    const passed = tests === 0 && concerns === undefined ? 'It has no tests.' : `${plural(tests, 'test')} passed.`;
    const verdict = `${clean(file)} is ${display.paint.green('valid')} and ${clean(known)}. ${passed}\n`;
    return concerns === undefined ? verdict : `${verdict}\n${concernList(concerns, display)}`;
  },
};

export interface ExplainedPolicyView {
  readonly direction: 'share' | 'accept';
  readonly org: string;
  readonly allowed: boolean;
  readonly rule?: string;
  readonly needsApproval?: boolean;
  readonly runs?: boolean;
  readonly code?: boolean;
  readonly reason?: string;
  readonly fix?: string;
  readonly leaves?: SharedEvent;
}

export const explainedPolicyRendering: Rendering<ExplainedPolicyView> = {
  names: ({ allowed }) => [allowed ? 'allow' : 'deny'],
  table: (view, display) => {
    const { direction, org, allowed, rule = '', needsApproval, runs, code, reason = '', fix = '', leaves } = view;
    const { paint } = display;
    if (!allowed) return `${paint.red('denied')}: ${clean(reason)}\n${paint.bold('fix:')} ${clean(fix)}\n`;
    const approval = needsApproval === true ? ', once a person has approved it' : '';
    const agent = runs === true ? ', also for a coding agent' : '';
    const head = `${paint.green('allowed')} by ${clean(`orgs.${org}.${direction}, rule ${rule}`)}${agent}${approval}\n`;
    if (leaves === undefined) return head;
    const repository = code === true ? `A coding agent of ${org} may read the repository while it works.\n` : '';
    return `${head}${clean(repository, '\n')}\n${clean(org)} gets:\n${facts(valuesIn(leaves), display)}`;
  },
};

/** Lists the values of an event by path, without empty ones: they stand for what does not leave. */
function valuesIn(value: unknown, path = ''): [string, string][] {
  if (typeof value !== 'object' || value === null) {
    return value === '' || value === 0 || value === false ? [] : [[path, String(value)]];
  }
  return Object.entries(value).flatMap(([name, each]) => valuesIn(each, path === '' ? name : `${path}.${name}`));
}
