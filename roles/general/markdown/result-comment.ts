import type { Answer, Finding } from '../../../protocols/work/result.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { titleOf } from '../prompts/prompt.ts';
import type { Analysis } from '../workflow/analysis.ts';
import { formatIncompleteReason } from './incomplete.ts';
import { renderBlocks, renderCode, renderIndented, renderInline } from './outgoing.ts';

export interface Signature {
  readonly general: string;
  readonly cluster: string;
  /** Display name. Default: the title of the shipped general with this name. */
  readonly title?: string;
  readonly redact: Redact;
}

/** Formats an answer as Markdown. A model's text is data (T7). */
export function formatComment(analysis: Analysis, by: Signature): string {
  return joinBlocks([formatHeading(by), formatAnswerBody(analysis.answer, by.redact), formatFooter(analysis, by)]);
}

export function formatHeading({ general, title = titleOf(general), redact }: Signature): string {
  return `### ${renderInline(title, redact)}`;
}

export function formatAnswerBody(answer: Omit<Answer, 'confidence'>, redact: Redact): string {
  const { summary, findings, recommendations, omitted } = answer;
  return joinBlocks([
    renderBlocks(summary, redact),
    findings.map((finding) => formatFinding(finding, redact)).join('\n'),
    omitted === undefined ? '' : `Less severe findings omitted: ${omitted}.`,
    recommendations.map((text) => `- [ ] ${renderInline(text, redact)}`).join('\n'),
  ]);
}

export const RULES_FOOTER = '<sub>Found by fixed rules, without a model.</sub>';

/**
 * Notes if rules answered instead of a model, or if only part of the change was read. `mindmesh explain` shows the
 * model, the node and the cost.
 */
export function formatFooter(
  { engine, incomplete }: Pick<Analysis, 'engine' | 'incomplete'>,
  { redact }: Pick<Signature, 'redact'>,
): string {
  if (engine !== 'model') return RULES_FOOTER;
  return incomplete === undefined ? '' : formatIncompleteReason(incomplete, redact);
}

export function joinBlocks(parts: readonly string[]): string {
  return parts.filter((part) => part !== '').join('\n\n');
}

function formatFinding({ severity, title, detail, where, line }: Finding, redact: Redact): string {
  const location = where === undefined || where === '' ? '' : line === undefined ? where : `${where}:${line}`;
  const suffix = location === '' ? '' : ` (${renderCode(location, redact)})`;
  const head = `- **${severity}** ${renderInline(title, redact)}${suffix}`;
  return hasCodeBlock(detail)
    ? `${head}\n${renderIndented(detail, redact)}`
    : `${head}: ${renderInline(detail, redact)}`;
}

/** A detail with a code block keeps its lines, below its item. */
export function hasCodeBlock(detail: string): boolean {
  return /^\s*(```|~~~)/m.test(detail);
}
