import type { JsonObject } from '#lib/json.ts';
import type { EventData, ListedAlert } from '#protocols/events/event.ts';
import { LIST_LIMITS } from '#protocols/events/event-constants.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import type { AlertLabels } from '../../policy/alerts.ts';
import { isQuiet, LINK_LABELS, MAX_TRACKED_ALERTS, orderAlerts, readSeverity } from '../../policy/alerts.ts';
import type { EventTruncator } from '../../text/truncate.ts';
import { truncateText } from '../../text/truncate.ts';
import { getObject, getString } from '../json.ts';
import type { PreviousNotification } from '../normalizer.ts';
import { type AlertGroup, computeAlertId, isResolved, listLabels, listOtherAnnotations, listTexts } from './group.ts';

/** How a group differs from its previous notification. */
export interface GroupChanges {
  /** The most severe first. */
  readonly started: readonly JsonObject[];
  readonly resolved: readonly JsonObject[];
  /** Number of new alerts that the sender has left out. */
  readonly leftOut: number;
}

/** Time from the start of an alert until the sender knows of it. */
const SENDER_DELAY_MS = 5 * MINUTE_MS;
const MAX_TEXT_CHARS = 200;

export function findChanges(
  { alerts, firing, leftOut }: AlertGroup,
  previous: PreviousNotification | undefined,
): GroupChanges {
  const known = previous?.alerts ?? { on: [], leftOut: 0 };
  const ids = new Set(known.on);
  // The state of a very large group lacks some alerts, so their start must tell.
  const knownBefore =
    previous && ids.size > MAX_TRACKED_ALERTS ? previous.at - SENDER_DELAY_MS : Number.NEGATIVE_INFINITY;
  const isKnown = (alert: JsonObject) =>
    ids.has(computeAlertId(alert)) || Date.parse(getString(alert, 'startsAt')) < knownBefore;
  const started = firing
    .filter((alert) => !isKnown(alert))
    .map((alert) => {
      const labels = Object.fromEntries(listLabels(getObject(alert, 'labels')));
      return { alert, labels, severity: readSeverity(labels) };
    });
  // A quiet alert may never end, and would keep the thread of the others open.
  const loud = started.filter(({ severity }) => !isQuiet(severity));
  // With all listed alerts resolved, the omitted ones are all that remains, and nobody has seen them.
  const isUncovered = firing.length === 0 && ids.size > 0;
  return {
    started: orderAlerts(loud.length > 0 ? loud : started).map(({ alert }) => alert),
    resolved: previous === undefined ? [] : alerts.filter(isResolved),
    leftOut: isUncovered ? leftOut : Math.max(0, leftOut - known.leftOut),
  };
}

/** Returns the notification as if its group had only the new alerts, if there are any. */
export function narrowToStarted(payload: JsonObject, { alerts }: AlertGroup, { started }: GroupChanges): JsonObject {
  const [first] = started;
  if (first === undefined) return payload;
  if (started.length === alerts.length) return { ...payload, alerts: started };
  const share = (key: string, common: string) => ({
    ...Object.fromEntries(
      listLabels(getObject(first, key)).filter(([name, value]) =>
        started.every((each) => getObject(each, key)[name] === value),
      ),
    ),
    ...getObject(payload, common),
  });
  return {
    ...payload,
    alerts: started,
    commonLabels: share('labels', 'commonLabels'),
    commonAnnotations: share('annotations', 'commonAnnotations'),
  };
}

/** @param shared the labels of the event */
export function listChanges(
  changes: GroupChanges,
  shared: AlertLabels,
  clip: EventTruncator,
): EventData['alertChanges'] {
  const fit = (text: string) => clip.text(text, 'name', 'alertChanges');
  const list = (alerts: readonly JsonObject[], omitted: AlertLabels) =>
    clip.list(alerts, MAX_TRACKED_ALERTS, 'alertChanges', (alert): ListedAlert => {
      const labels = listLabels(getObject(alert, 'labels'))
        .filter(([name]) => !Object.hasOwn(omitted, name) || LINK_LABELS.includes(name))
        .slice(0, LIST_LIMITS.labels)
        .map(([name, value]) => [fit(name), fit(value)]);
      const annotations = isResolved(alert) ? {} : getObject(alert, 'annotations');
      const text = [listTexts(annotations).join(' '), ...listOtherAnnotations(annotations)].filter(Boolean).join('; ');
      return {
        id: computeAlertId(alert),
        labels: Object.fromEntries(labels),
        ...(text && { text: fit(text.length > MAX_TEXT_CHARS ? truncateText(text, MAX_TEXT_CHARS) : text) }),
        startsAt: fit(getString(alert, 'startsAt')),
      };
    });
  const started = list(changes.started, shared);
  const unlisted = changes.started.length - started.length + changes.leftOut;
  return { started, resolved: list(changes.resolved, {}), ...(unlisted > 0 && { unlisted }) };
}
