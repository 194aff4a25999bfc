import { isUnsure } from '#agents/investigate/diagnosis.ts';
import { bySeverityDesc } from '#agents/runtime/rules/signal.ts';
import { hasTrait } from '#protocols/generals.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import type { Answer, Result } from '#protocols/work/result.ts';
import { closeBlocks } from '#roles/text/markdown/passages.ts';

const INDENTATION = '    ';
/** As in "In cluster us, …", "In us, …", "… in the us cluster" and `--context us`. */
const NAMES_CLUSTER = /(?<![\w/-])clusters?(?![\w/-])|^(?:in|on) \S+[,:]|--(?:context|cluster|kubeconfig)\b/i;

/** A rule-based result is never presented as a model's (W9). The summary of leads says so itself. */
export function describeShortfall({ incomplete, ...by }: Result): readonly string[] {
  if (incomplete === undefined)
    return getAnswerer(by).judges || by.isFromLeads ? [] : ['Only fixed rules were applied; no model was used.'];
  return [`${incomplete.state === 'partial' ? 'Partly done' : 'Not done'}, because ${formatCause(incomplete)}.`];
}

export function describeDoubt(result: Result): readonly string[] {
  const percent = Math.floor(result.answer.confidence * 100);
  return isUnsure(result) ? [`Unsure: the general rates its confidence at ${percent}%. Check before you act.`] : [];
}

/**
 * Names the cluster of a `kubectl` command that names none itself, if it can only be the investigating one. A partial
 * answer may come from another cluster than the alert's, and the trail may have led to a general that was asked.
 */
export function formatStep(step: string, result: Result, isAboutAlert: boolean): string {
  const { general, cluster, incomplete, lentBy, childTokens, change, isFromLeads } = result;
  const isInvestigation = isAboutAlert && hasTrait(general, 'investigates-alerts');
  const isLocal =
    isInvestigation && (isFromLeads || incomplete === undefined) && lentBy === undefined && childTokens === undefined;
  const needsCluster = step.includes('kubectl ') && !NAMES_CLUSTER.test(step);
  // The step may be to revert what the model blamed.
  const next = change?.verdict === 'unconfirmed' || change?.suspect?.caveat ? 'Next (unconfirmed)' : 'Next';
  const text = closeBlocks(step);
  return `${next}${isLocal && needsCluster ? `, in cluster ${cluster}` : ''}:${text.startsWith('```') ? '\n' : ' '}${text}`;
}

/** Returns the findings, the worst first. Each has a heading that repeats nothing, and its evidence below. */
export function formatFindings({ summary, findings }: Answer): readonly string[] {
  return findings.toSorted(bySeverityDesc).map(({ severity, title, detail, where, line }) => {
    const place = where && `${where}${line === undefined ? '' : `:${line}`}`;
    const named = !place || title.includes(place) ? title : `${title} (${place})`;
    const heading = place && detail !== '' && summary.startsWith(title) ? place : named;
    return [closeBlocks(`• ${severity}: ${heading}`), closeBlocks(detail, INDENTATION)].filter(Boolean).join('\n');
  });
}
