import { formatChangeVerdict } from '#protocols/display/change-text.ts';
import { formatDetailsHint } from '#protocols/display/details-hint.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import { readAlertLabels } from '#roles/policy/alerts.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { truncateText } from '#roles/text/truncate.ts';
import { renderBlocks, renderCode, renderCodeBlock, truncateMarkdown } from '../context/markdown/outgoing.ts';
import { formatAnswerBody, joinBlocks } from '../context/markdown/result-comment.ts';
import { toSafeUrl } from '../context/markdown/web-address.ts';
import type { StepContext } from '../context/task/step-context.ts';

const MAX_TITLE_CHARS = 200;
/** Together they stay below the 32 KiB that can be approved. */
const MAX_ANSWER_CHARS = 20_000;
const MAX_ALERT_CHARS = 4_000;

/** Labels that distinguish issue titles, in order of preference. */
const PLACE_LABELS = ['service', 'namespace'];

/** Writes an investigation as an issue. The alert's texts and the answer are data (T7). */
export function formatIssue(
  analysis: Analysis & { readonly cluster?: string },
  repository: string,
  step: StepContext,
): { title: string; text: string } {
  const { incomplete, endpoint, isFromLeads, caveats = [], cluster = step.parts.self.cluster } = analysis;
  const { task, toolContext } = step;
  const { redact } = toolContext;
  const { id, time, data } = task.event;
  const labels = readAlertLabels(task.event);
  const place = PLACE_LABELS.map((name) => labels.get(name)?.join(', ')).find((values) => values !== undefined);
  const title = redact(`Alert ${data.alert?.name ?? ''}${place === undefined ? '' : `: ${place}`}`);
  const lines = [...labels].map(([name, values]) => `${name}: ${values.join(', ')}`);
  const alert = redact([`since ${time}`, ...lines, '', data.alert?.summary ?? ''].join('\n').trim());
  const body = formatDiagnosis(analysis, repository, redact);
  const runbook = toSafeUrl(redact(data.alert?.labels.runbook ?? ''));
  const author = isFromLeads ? 'fixed rules' : 'a model';
  const writer = endpoint === undefined ? author : `the service ${renderCode(endpoint, redact)}`;
  const source = `Written by ${writer} in cluster ${renderCode(cluster, redact)}. ${redact(formatDetailsHint(id))}`;
  return {
    title: shorten(title.replaceAll(/\s+/g, ' ').trim(), MAX_TITLE_CHARS),
    text: joinBlocks([
      incomplete === undefined ? '' : `**Partly investigated**, because ${formatCause(incomplete)}.`,
      truncateMarkdown(body, MAX_ANSWER_CHARS),
      ...caveats,
      '### The alert',
      runbook === undefined ? '' : `Runbook: <${runbook}>`,
      renderCodeBlock(shorten(alert, MAX_ALERT_CHARS), redact),
      `<sub>${source}</sub>`,
    ]),
  };
}

/** A model can quote code in any of its texts, so none of them goes into an issue of another repository. */
function formatDiagnosis({ answer, change, codeFrom = [] }: Analysis, repository: string, redact: Redact): string {
  const others = codeFrom.filter((each) => each.toLowerCase() !== repository.toLowerCase());
  if (others.length === 0) return formatAnswerBody(answer, redact);
  const suspect = change?.suspect && { ...change.suspect, review: undefined };
  const verdict = change && formatChangeVerdict({ verdict: change.verdict, suspect });
  const names = others.map((each) => renderCode(each, redact)).join(', ');
  return joinBlocks([
    renderBlocks(verdict ?? '', redact),
    `The diagnosis is omitted, because it may quote code from ${names}. Read it in the chat thread, or run the command below.`,
  ]);
}

function shorten(text: string, maxChars: number): string {
  return text.length <= maxChars ? text : truncateText(text, maxChars);
}
