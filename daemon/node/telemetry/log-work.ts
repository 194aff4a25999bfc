import { plural } from '#lib/plural.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatUsd } from '#protocols/work/cost.ts';
import { isTestSuggestion, type Result } from '#protocols/work/result.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';

interface LogWorkParts {
  readonly journal: Pick<Journal, 'onCommit'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly runtime: Pick<Runtime, 'log'>;
}

/** Logs the results of this node, and at `debug` its events. Only for a terminal: there may be thousands a second. */
export function logWork({ journal, tables, runtime: { log } }: LogWorkParts): void {
  journal.onCommit((entries) => {
    for (const { own, decoded } of entries) {
      if (!own || !decoded.ok) continue;
      const { record } = decoded;
      if (record.type === 'event') {
        const { id, kind, subject } = record.event;
        log.debug({ subject, event: id }, `accepted ${kind}`);
      } else if (record.type === 'done' && isOutcome(record.result)) {
        const { eventId, result } = record;
        log.info({ subject: getEventRow(eventId, tables)?.subject, event: eventId }, describeResult(result));
      }
    }
  });
}

/** Most tasks end with a note that there was nothing to do. */
function isOutcome({ incomplete, read, answer, usage, ...by }: Result): boolean {
  const hasWorked = getAnswerer(by).judges || read === 'rules' || usage.promptTokens > 0;
  return hasWorked || incomplete !== undefined || answer.findings.length > 0;
}

function describeResult({ general, answer: { findings }, incomplete, usage }: Result): string {
  const serious = findings.filter((each) => !isTestSuggestion(each) && isAtLeast(each.severity, 'high')).length;
  const facts = [
    ...(incomplete === undefined ? [] : ['incomplete']),
    `${plural(findings.length, 'finding')}${serious > 0 ? ` (${serious} serious)` : ''}`,
    plural(usage.promptTokens + usage.completionTokens, 'token'),
    // A model without a price is not free.
    ...(usage.costUsd > 0 ? [formatUsd(usage.costUsd)] : []),
  ];
  return `${general} finished: ${facts.join(', ')}`;
}
