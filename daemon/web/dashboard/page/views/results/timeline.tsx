import { useState } from 'preact/hooks';
import type { TimelineEntry, TimelineTask } from '#protocols/api/timeline.ts';
import { foldNotifications, splitLabel } from '#protocols/display/alert-text.ts';
import { AskedQuestions } from '../../parts/asked-questions.tsx';
import { Effects } from '../../parts/effects.tsx';
import { count, formatElapsed, formatKind } from '../../parts/format.ts';
import { Markdown } from '../../parts/markdown.tsx';
import { NotAsked } from '../../parts/not-asked.tsx';
import { State } from '../../parts/state.tsx';
import { Text } from '../../parts/text.tsx';
import { Ago } from '../../parts/time.tsx';
import { buildEventHref } from '../../router.ts';

/** Who did what, and for how long. Each entry leads to its event. */
export function Timeline({ entries }: { readonly entries: readonly TimelineEntry[] }) {
  return (
    <ol class="timeline">
      {foldNotifications(entries).map((item) =>
        Array.isArray(item) ? (
          <Notifications key={item[0]?.eventId} entries={item} />
        ) : (
          <Entry key={item.eventId} entry={item} />
        ),
      )}
    </ol>
  );
}

function Notifications({ entries }: { readonly entries: readonly TimelineEntry[] }) {
  const [isExpanded, setExpanded] = useState(false);
  return (
    <>
      <li>
        <p>
          <button type="button" class="plain" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
            {isExpanded ? 'Hide' : 'Show'} {count(entries.length, 'more notification')}
          </button>
        </p>
      </li>
      {isExpanded && entries.map((entry) => <Entry key={entry.eventId} entry={entry} />)}
    </>
  );
}

function Entry({ entry }: { readonly entry: TimelineEntry }) {
  const { eventId, at, kind, actor, tasks, effects } = entry;
  const { label, text, isLong } = splitLabel(entry);
  const quote = text && (
    <blockquote class="comment">
      <Markdown>{text}</Markdown>
    </blockquote>
  );
  const end = Math.max(at + 1, ...tasks.map(({ startedAt, endedAt }) => endedAt ?? (startedAt ? Date.now() : at)));
  return (
    <li>
      <p>
        <a href={buildEventHref(eventId)}>
          <Text>{label ?? formatKind(kind)}</Text>
        </a>
        {actor && <Text>{` by ${actor}`}</Text>}{' '}
        <span class="quiet">
          · <Ago at={at} />
        </span>
      </p>
      {isLong ? (
        <details>
          <summary>Text of the notification</summary>
          {quote}
        </details>
      ) : (
        quote
      )}
      <NotAsked reasons={entry.notAsked} />
      {tasks.map((task, index) => (
        <TaskSpan key={index} task={task} from={at} to={end} isAlone={tasks.length === 1} />
      ))}
      {effects.length > 0 && <Effects effects={effects} />}
    </li>
  );
}

interface TaskSpanProps {
  readonly task: TimelineTask;
  /** The time that all bars of the entry share. */
  readonly from: number;
  readonly to: number;
  readonly isAlone: boolean;
}

function TaskSpan({ task, from, to, isAlone }: TaskSpanProps) {
  const { general, state, node, startedAt, endedAt = to, attempts, summary, problem, tree } = task;
  const toShare = (ms: number) => `${(100 * Math.max(0, ms)) / (to - from)}%`;
  return (
    <details class="span" open={isAlone || problem !== undefined || tree !== undefined}>
      <summary>
        <span class="who">
          {general} {attempts !== undefined && <span class="attempts">{attempts} attempts</span>}
        </span>
        <State is={state} />
        <span class="track">
          {startedAt !== undefined && (
            <span style={{ left: toShare(startedAt - from), width: toShare(endedAt - startedAt) }} />
          )}
        </span>
        <span class="number quiet">{startedAt !== undefined && formatElapsed(endedAt - startedAt)}</span>
      </summary>
      <div>
        {problem && (
          <p>
            <strong>{state === 'waiting' ? 'Waiting' : 'Incomplete'}:</strong> <Text>{problem}</Text>
          </p>
        )}
        {summary && <Markdown>{summary}</Markdown>}
        {tree && <AskedQuestions tree={tree} />}
        <p class="quiet">{node ? `On node ${node}` : 'Not started yet.'}</p>
      </div>
    </details>
  );
}
