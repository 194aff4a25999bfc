import { formatEnding } from '#protocols/display/ending-text.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { PromptDocument } from '#roles/general/workflow/workflow.ts';
import { type Alert, listStartedAlerts } from '#roles/policy/alerts.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { truncateAtLine } from '../../repository/briefing/document.ts';
import { listTellingLabels } from '../incidents/labels.ts';
import { getAlertDecision, loadDecisions } from '../incidents/queries.ts';
import { computeRecallKey, digestLabels } from '../incidents/same-place.ts';
import type { InvestigatorParts } from '../parts.ts';
import { toPlainLine } from '../plain-line.ts';
import { loadEndings } from './table.ts';

export const RECALL_LIMITS = { perAlert: 3, chars: 4_000 } as const;

const HEADING =
  'How the same alerts ended before. This is unverified: nobody has confirmed these diagnoses, and a change during an alert may not be what ended it. Check whether the same cause applies now, and do not cite this as evidence.';
/** The labels that tell the model which of its alerts is meant. */
const MAX_CAPTION_CHARS = 160;

/** Returns the last endings of the alerts of an investigation: the latest of each alert, then the earlier ones. */
export async function recallEndings(event: MeshEvent, maxChars: number, parts: InvestigatorParts): Promise<string> {
  const { tables, runtime } = parts;
  const incident = getAlertDecision(event.id, tables)?.incident;
  const covered = (incident ? await loadDecisions(incident, tables) : []).filter((each) => each.coveredBy === event.id);
  const others = await Array.fromAsync(covered, async ({ eventId }) => (await loadEventHistory(eventId, parts)).event);
  const alerts = [event, ...others].flatMap((each) => (each ? listStartedAlerts(each) : []));
  const toKey = ({ labels }: Alert) => ({
    alert: computeRecallKey(labels, parts.alerts.clusterLabel),
    labelsDigest: digestLabels(labels),
  });
  const distinct = new Map(alerts.map((alert) => [JSON.stringify(toKey(alert)), alert])).values();
  const entries = await Array.fromAsync(distinct, async (alert) => {
    const { labels, startsAt = '' } = alert;
    const caption = toPlainLine([labels.alertname, ...listTellingLabels(labels)].join(' '), MAX_CAPTION_CHARS);
    // A replay must not get the diagnosis that it is to check.
    const endings = (await loadEndings(toKey(alert), runtime.wall(), tables)).filter(
      (each) => each.startedAt !== Date.parse(startsAt),
    );
    return endings
      .slice(0, RECALL_LIMITS.perAlert)
      .map((ending, age) => ({ age, text: [`Before the current ${caption}:`, ...formatEnding(ending)].join('\n') }));
  });
  const texts = entries
    .flat()
    .sort((a, b) => a.age - b.age)
    .map(({ text }) => text);
  return truncateAtLine(parts.redact(texts.join('\n\n')), Math.min(maxChars, RECALL_LIMITS.chars));
}

export function toRecallDocument(text: string): PromptDocument {
  return { heading: HEADING, label: 'HISTORY', text };
}
