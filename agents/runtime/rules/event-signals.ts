import { plural } from '#lib/plural.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { formatRemovals } from '#roles/text/markdown/removals.ts';
import { cleanJson } from '#roles/text/markdown/untrusted.ts';
import { classifyTopic, type EventTopic, shortRef } from '../../context/prompts/subject.ts';
import { detectDescriptionSignals } from './description.ts';
import { detectKeywordSignals } from './keywords.ts';
import { detectOutcomeSignals } from './outcome.ts';
import { detectPathSignals, listTouchedPaths, type TouchedPath } from './paths.ts';
import { bySeverityDesc, formatList, type Signal, type SignalId, signal } from './signal.ts';
import { type ChangeSize, detectSizeSignals, measureChange } from './size.ts';
import { detectStateSignals } from './state.ts';
import { collectTexts, shortSha } from './texts.ts';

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

/** Merges are how pull requests reach the main branch, not direct pushes. */
const MERGE_MESSAGE = /^Merge (?:pull request|branch|remote-tracking)|\(#\d+\)\s*$/;

/** Editors leave one or two invisible characters behind; more suggest hidden content. */
const MIN_SUSPICIOUS_CHARS = 4;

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
  ].sort(bySeverityDesc);
  const ids = new Set(signals.map(({ id }) => id));
  return { event, topic: classifyTopic(event), paths, size, signals, has: (id) => ids.has(id) };
}

function detectTruncation({ data }: MeshEvent): Signal[] {
  const fields = data.truncated ?? [];
  return fields.length === 0
    ? []
    : [signal('truncated', 'info', 'The event was truncated', `Text is missing from ${formatList(fields)}.`)];
}

/**
 * Reports hidden content. HTML comments do not count: every issue template has some, and their content is checked like
 * any other text.
 */
function detectHiddenText({ data, repository }: MeshEvent): Signal[] {
  const { tag = 0, element = 0, invisible = 0, bidi = 0 } = cleanJson(data, repository).removed;
  const isDeliberate = tag > 0 || element > 0;
  if (!isDeliberate && bidi === 0 && invisible < MIN_SUSPICIOUS_CHARS) return [];
  const title = 'Hidden text';
  return [
    signal(
      'hidden-text',
      isDeliberate ? 'medium' : 'low',
      title,
      `Removed: ${formatRemovals({ tag, element, invisible, bidi })}.`,
      'texts',
    ),
  ];
}

function detectPushSignals({ data }: MeshEvent): Signal[] {
  const { push, defaultBranch } = data;
  if (push === undefined) return [];
  const ref = shortRef(push.ref);
  const isMain = push.ref === `refs/heads/${defaultBranch}`;
  const signals: Signal[] = [];
  if (push.forced) {
    const detail = `${ref} was force-pushed from ${shortSha(push.before)} to ${shortSha(push.after)}.`;
    signals.push(signal('forced', isMain ? 'high' : 'low', 'Force push', detail, ref));
  }
  if (push.deleted)
    signals.push(signal('ref-deleted', isMain ? 'high' : 'info', 'A ref was deleted', `${ref} is gone.`, ref));
  if (push.created) signals.push(signal('ref-created', 'info', 'A ref was created', `${ref} is new.`, ref));
  if (push.ref.startsWith('refs/tags/')) {
    signals.push(signal('tag-pushed', 'low', 'A tag was pushed', `${ref} at ${shortSha(push.after)}.`, ref));
  }
  const direct = push.commits.filter(({ message }) => !MERGE_MESSAGE.test(message.split('\n', 1)[0] ?? ''));
  if (isMain && !push.deleted && direct.length > 0 && direct.length === push.commits.length) {
    const detail = `${plural(direct.length, 'commit')} with no sign of a pull request.`;
    signals.push(signal('direct-push', 'low', 'Direct push to the main branch', detail, ref));
  }
  return signals;
}
