import type { TimelineEntry, TimelineTask } from '#protocols/api/timeline.ts';
import { AskedQuestions } from '../../parts/asked-questions.tsx';
import { Effects } from '../../parts/effects.tsx';
import { formatElapsed, formatKind } from '../../parts/format.ts';
import { Markdown } from '../../parts/markdown.tsx';
import { State } from '../../parts/state.tsx';
import { Text } from '../../parts/text.tsx';
import { Ago } from '../../parts/time.tsx';
import { buildHref } from '../../router.ts';

/** Who did what, and for how long. Each entry leads to its event. */
export function Timeline({ entries }: { readonly entries: readonly TimelineEntry[] }) {
  return (
    <ol class="timeline">
      {entries.map((entry) => (
        <Entry key={entry.eventId} entry={entry} />
      ))}
    </ol>
  );
}

function Entry({ entry }: { readonly entry: TimelineEntry }) {
  const { eventId, at, kind, actor, tasks, effects } = entry;
  // The label of an alert group has a line for each alert, which is too much for a link.
  const [, label = entry.label, text = entry.text] = /^(\w+): (.*\n[\s\S]*)$/.exec(entry.label ?? '') ?? [];
  const end = Math.max(at + 1, ...tasks.map(({ startedAt, endedAt }) => endedAt ?? (startedAt ? Date.now() : at)));
  return (
    <li>
      <p>
        <a href={buildHref('events', eventId)}>
          <Text>{label ?? formatKind(kind)}</Text>
        </a>
        {actor && <Text>{` by ${actor}`}</Text>}{' '}
        <span class="quiet">
          · <Ago at={at} />
        </span>
      </p>
      {text && (
        <blockquote class="comment">
          <Markdown>{text}</Markdown>
        </blockquote>
      )}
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
