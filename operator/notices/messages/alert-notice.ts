import { formatChangeHeadline } from '../../../protocols/display/change-text.ts';
import type { Notice } from '../../../protocols/effects/notice.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { Result } from '../../../protocols/work/result.ts';
import { parseSeverity } from '../../../roles/policy/severity-aliases.ts';
import { getEventTitle } from '../../../roles/policy/title.ts';
import { takeFirstSentence } from '../../../roles/text/markdown/first-sentence.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';
import { TRUNCATION_MARK } from '../../../roles/text/truncate.ts';
import { linkTo } from './event-notice.ts';
import { COLOURS, shorten } from './style.ts';

export const ALERT_STYLES = {
  firing: { title: 'Firing', colour: COLOURS.red },
  changed: { title: 'Still firing', colour: COLOURS.yellow },
  again: { title: 'Firing again', colour: COLOURS.red },
  resolved: { title: 'Resolved', colour: COLOURS.green },
} as const;
export type AlertState = keyof typeof ALERT_STYLES;

const MAX_NAME_CHARACTERS = 200;
const MAX_SUMMARY_CHARACTERS = 1_200;
const MAX_DIAGNOSIS_CHARACTERS = 300;
/** The labels that say where an alert fires. */
const PLACE_LABELS = ['cluster', 'namespace', 'service'];

/** Builds a message of an alert's thread from one notification about it. */
export function buildAlertNotice(event: MeshEvent, state: AlertState): Notice {
  const { title, colour } = ALERT_STYLES[state];
  const { labels = {}, summary = '' } = event.data.alert ?? {};
  const place = PLACE_LABELS.flatMap((name) => (labels[name] === undefined ? [] : [`${name}=${labels[name]}`]));
  const severity = formatSeverity(event);
  const facts = [...(severity === undefined ? [] : [`severity=${severity}`]), ...place].join(', ');
  return {
    title: `${title}: ${shorten(getEventTitle(event), MAX_NAME_CHARACTERS)}`,
    text: `${shorten(summary, MAX_SUMMARY_CHARACTERS)}\n${shorten(facts, MAX_NAME_CHARACTERS)}`.trim(),
    colour,
    ...linkTo(event),
  };
}

/** People know the alert's own word, such as `warning`, but another alert of the group may be worse. */
export function formatSeverity({ data, severity }: MeshEvent): string | undefined {
  const word = data.alert?.labels.severity;
  return parseSeverity(word ?? '') === severity ? word : severity;
}

/** Builds the first message of an alert's thread, the only one that the channel shows. */
export function buildRootNotice(event: MeshEvent, state: AlertState, diagnosis?: Result): Notice {
  const notice = buildAlertNotice(event, state);
  const text = diagnosis === undefined ? notice.text : `${formatDiagnosis(diagnosis)}\n${notice.text}`.trim();
  return { ...notice, text, links: linkToRunbook(event) };
}

/** The first sentence of an investigation, and its verdict on the changes before the alert. */
export function formatDiagnosis({ answer, incomplete, change }: Result): string {
  const isUnconfirmed = change?.verdict === 'unconfirmed';
  // Such a summary starts with a paragraph for the verdict.
  const text = isUnconfirmed ? answer.summary.replace(/^.*\n\n/, '') : answer.summary;
  const sentence = takeFirstSentence(maskSecrets(text)).replaceAll(/\s+/g, ' ');
  const label = incomplete === undefined ? 'Diagnosis' : 'Partial diagnosis';
  const diagnosis = shorten(sentence, MAX_DIAGNOSIS_CHARACTERS);
  const verdict = change === undefined ? [] : [shorten(formatChangeHeadline(change), MAX_DIAGNOSIS_CHARACTERS)];
  const lines = isUnconfirmed
    ? [...verdict, `${label} (unconfirmed): ${diagnosis}`]
    : [`${label}: ${diagnosis}`, ...verdict];
  return lines.join('\n');
}

/** A URL that was truncated or would be masked leads nowhere. */
function linkToRunbook({ data }: MeshEvent): Notice['links'] {
  const url = data.alert?.labels.runbook;
  const isIntact = url !== undefined && !url.endsWith(TRUNCATION_MARK) && maskSecrets(url) === url;
  return isIntact ? [{ label: 'Runbook', url }] : [];
}
