import type { MeshEvent } from '../../../protocols/events/event.ts';
import { classifyTopic, type EventTopic } from '../prompts/subject.ts';
import { detectDescriptionSignals } from './description.ts';
import { detectHiddenText } from './hidden.ts';
import { detectKeywordSignals } from './keywords.ts';
import { detectOutcomeSignals } from './outcome.ts';
import { detectPathSignals, listTouchedPaths, type TouchedPath } from './paths.ts';
import { detectPushSignals } from './push.ts';
import { formatList, isWorse, type Signal, type SignalId, signal } from './signal.ts';
import { type ChangeSize, detectSizeSignals, measureChange } from './size.ts';
import { detectStateSignals } from './state.ts';
import { collectTexts } from './texts.ts';

/** Everything that the rules can see in one event. */
export interface EventSignals {
  readonly event: MeshEvent;
  readonly topic: EventTopic;
  readonly paths: readonly TouchedPath[];
  readonly size: ChangeSize;
  /** The most severe first. */
  readonly signals: readonly Signal[];
  has(id: SignalId): boolean;
}

export function readSignals(event: MeshEvent): EventSignals {
  const paths = listTouchedPaths(event);
  const size = measureChange(event, paths);
  const signals = [
    ...detectOutcomeSignals(event),
    ...detectPathSignals(paths),
    ...detectKeywordSignals(collectTexts(event)),
    ...detectHiddenText(event),
    ...detectPushSignals(event),
    ...detectSizeSignals(size, paths),
    ...detectDescriptionSignals(event),
    ...detectStateSignals(event),
    ...detectTruncation(event),
  ].sort((a, b) => (a.severity === b.severity ? 0 : isWorse(a.severity, b.severity) ? -1 : 1));
  const ids = new Set(signals.map(({ id }) => id));
  return { event, topic: classifyTopic(event), paths, size, signals, has: (id) => ids.has(id) };
}

function detectTruncation({ data }: MeshEvent): Signal[] {
  const fields = data.truncated ?? [];
  return fields.length === 0
    ? []
    : [signal('truncated', 'info', 'Parts of the event were cut', `Fields: ${formatList(fields)}.`)];
}
