import type { Answer, Finding } from '../../../protocols/result.ts';
import { maskSecrets, type Redact } from '../../text/secrets/redact.ts';
import { titleOf } from '../prompts/prompt.ts';
import type { Analysis } from '../workflow/analysis.ts';
import { lackText } from './incomplete.ts';
import { code, indented, oneLine, plain } from './outgoing.ts';

export interface Signature {
  readonly general: string;
  readonly cluster: string;
  /** Title for people. Default: that of the shipped general of this name. */
  readonly title?: string | undefined;
  /** Default: masks what looks like a secret. */
  readonly redact?: Redact | undefined;
}

/** Writes an answer as Markdown. A model's text is data (T7). */
export function commentOf(analysis: Analysis, by: Signature): string {
  return joined([headOf(by), bodyOf(analysis.answer, by.redact), footerOf(analysis, by)]);
}

export function headOf({ general, title = titleOf(general), redact }: Signature): string {
  return `### ${oneLine(title, redact)}`;
}

export function bodyOf(answer: Omit<Answer, 'confidence'>, redact?: Redact): string {
  const { summary, findings, recommendations, omitted } = answer;
  return joined([
    plain(summary, redact),
    findings.map((finding) => findingLine(finding, redact)).join('\n'),
    omitted === undefined ? '' : `Less severe findings that were left out: ${omitted}.`,
    recommendations.map((text) => `- [ ] ${oneLine(text, redact)}`).join('\n'),
  ]);
}

export const BY_RULES = '<sub>By fixed rules, without a model.</sub>';

/**
 * Says if rules answered instead of a model, and if only a part of the change was read. `mindmesh explain` shows which
 * model answered, on which node and at what cost.
 */
export function footerOf(
  { engine, incomplete }: Pick<Analysis, 'engine' | 'incomplete'>,
  { redact = maskSecrets }: Pick<Signature, 'redact'>,
): string {
  if (engine !== 'model') return BY_RULES;
  return incomplete === undefined ? '' : lackText(incomplete, redact);
}

export function joined(parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n\n');
}

function findingLine({ severity, title, detail, where, line }: Finding, redact?: Redact): string {
  const place = where === undefined || where === '' ? '' : line === undefined ? where : `${where}:${line}`;
  const told = place === '' ? '' : ` (${code(place, redact)})`;
  const head = `- **${severity}** ${oneLine(title, redact)}${told}`;
  return hasCodeBlock(detail) ? `${head}\n${indented(detail, redact)}` : `${head}: ${oneLine(detail, redact)}`;
}

/** A detail with a code block keeps its lines, below its item. */
export function hasCodeBlock(detail: string): boolean {
  return /^\s*(```|~~~)/m.test(detail);
}
