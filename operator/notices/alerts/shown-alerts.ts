import { listTellingLabels } from '#agents/investigate/incidents/labels.ts';
import type { ReportedAlert } from '#agents/investigate/incidents/notifications.ts';
import { escapeControls } from '#lib/control-characters.ts';
import { plural } from '#lib/plural.ts';
import { truncate } from '#lib/truncate.ts';
import { selectsAlert } from '#roles/policy/alert-selection.ts';
import type { Alert, AlertLabels } from '#roles/policy/alerts.ts';
import { parseSeverity } from '#roles/policy/severity-aliases.ts';
import type { NoticeChannel } from '#roles/ports/notice-channel.ts';
import { maskSecrets } from '#roles/text/secrets/redact.ts';

/** They are masked, and fit into inline code. */
interface AlertWords {
  readonly name: string;
  /** Its name and labels. */
  readonly caption: string;
  /** People know the alert's own word, such as `warning`. */
  readonly severityWord: string;
}

/** An alert that a channel shows. */
export type ShownAlert = ReportedAlert & AlertWords;

const MAX_TEXT_CHARACTERS = 80;

/** Every change in a storm needs the words of all its alerts. */
const WORDS = new WeakMap<AlertLabels, AlertWords>();

export function listShownAlerts(alerts: readonly ReportedAlert[], { labels }: NoticeChannel): ShownAlert[] {
  return alerts.filter((alert) => selectsAlert(labels, alert)).map(toShownAlert);
}

export function toShownAlert<T extends Alert>(alert: T): T & AlertWords {
  return { ...alert, ...WORDS.getOrInsertComputed(alert.labels, () => toWords(alert)) };
}

function toWords({ labels, severity, unlisted }: Alert): AlertWords {
  const { alertname = '', severity: word = '' } = labels;
  const name = toInline(alertname || 'Alert');
  const subject = unlisted ? plural(unlisted, 'unlisted alert') : name;
  return {
    name,
    caption: [subject, ...listTellingLabels(labels).map(toInline)].join(' '),
    severityWord: parseSeverity(word) === severity ? toInline(word) : severity,
  };
}

/** Masks before truncating, because half of a secret would not be recognised. */
export function toInline(text: string): string {
  return truncate(
    escapeControls(maskSecrets(text))
      .replaceAll(/[\s`]+/g, ' ')
      .trim(),
    MAX_TEXT_CHARACTERS,
  );
}
