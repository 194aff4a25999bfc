import type { TaskView } from '#protocols/api/operator.ts';
import { formatSetStamp } from '#protocols/definitions/set-stamp.ts';
import { describeAwaited, describeOtherNodes, formatNeeds } from '#protocols/display/capability-text.ts';
import { describeContextFull } from '#protocols/display/context-text.ts';
import { describeTeamwork } from '#protocols/display/specialist-text.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { formatCause, formatUnreadFiles, toTaskDisplayState } from '#protocols/work/incomplete.ts';
import type { Finding, Result } from '#protocols/work/result.ts';
import { isFinalPhase } from '#protocols/work/run-phase.ts';
import { AskedQuestions } from '../parts/asked-questions.tsx';
import { DeadTaskActions } from '../parts/dead-letters.tsx';
import { Effects } from '../parts/effects.tsx';
import { Fix } from '../parts/fix.tsx';
import { count, formatElapsed, sanitizeText } from '../parts/format.ts';
import { Markdown } from '../parts/markdown.tsx';
import { OfflineNote } from '../parts/offline-note.tsx';
import { SessionActions } from '../parts/session-actions.tsx';
import { SeverityTag } from '../parts/severity.tsx';
import { State } from '../parts/state.tsx';
import { Table } from '../parts/table.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { buildHref } from '../router.ts';

interface EventTaskProps {
  readonly subject: string;
  readonly eventId: string;
  readonly task: TaskView;
  /** Peer id → name. */
  readonly names: Readonly<Record<string, string>>;
}

/** One task of an event: its candidates, who accepted it, and its outcome. */
export function EventTask({ eventId, subject, task, names }: EventTaskProps) {
  const { slot, state, rule, attempts, run, effects, result, dead, fix, waitsFor, awaits } = task;
  const shown = result ?? task.interim;
  const nodeName = (peer: string) => names[peer] ?? `…${peer.slice(-8)}`;
  return (
    <section class="card">
      <h3>
        {slot} <State is={task.isCancelled ? 'cancelled' : (task.hold ?? toTaskDisplayState(state, result))} />
      </h3>
      {rule && (
        <p class="quiet">
          Rule: <Text>{rule}</Text>
        </p>
      )}
      <ul class="plain">
        {attempts.map(({ number, by, startedAt, error }) => (
          <li key={number}>
            Attempt {number} on {nodeName(by)}, <Ago at={startedAt} />
            {error && (
              <>
                {': '}
                <Text>{error}</Text>
              </>
            )}
          </li>
        ))}
        {task.acceptedBy && (attempts.length === 0 || state === 'accepted') && (
          <li>Accepted by {nodeName(task.acceptedBy)}</li>
        )}
        {run && (
          <li>
            Coding agent <a href={buildHref('runs', run.run)}>{run.run}</a> <State is={run.phase} />
          </li>
        )}
        {task.offline && (
          <li>
            <OfflineNote holder={task.offline} />
          </li>
        )}
        {waitsFor && <li>Waiting for {describeAwaited(waitsFor)}</li>}
        {awaits && (
          <li>
            Waiting for approval: <a href={buildHref('waiting')}>review it</a>
          </li>
        )}
        {task.contextFull && (
          <li>
            <Text>{describeContextFull(task.contextFull)}</Text>
          </li>
        )}
        {dead && (
          <li>
            {task.isCancelled ? 'Stopped' : 'Dead letter'}: <Text>{dead}</Text>
          </li>
        )}
        {fix && (
          <li>
            <Fix>{fix}</Fix>
          </li>
        )}
      </ul>
      {shown && <TaskResult result={shown} />}
      {task.tree && <AskedQuestions tree={task.tree} />}
      {effects && <Effects effects={effects} />}
      <details>
        <summary>Node selection: {count(task.candidates.length, 'candidate')}</summary>
        <Table columns={['Node', 'Cluster', 'Rank', 'Reason']}>
          {task.candidates.map(({ peer, cluster, rank, reason }) => (
            <tr key={peer}>
              <td>{nodeName(peer)}</td>
              <td>{cluster}</td>
              <td>{rank === undefined ? 'skipped' : rank + 1}</td>
              <td>{reason}</td>
            </tr>
          ))}
        </Table>
        {task.needs?.length ? <p class="quiet">The task needs {formatNeeds(task.needs)}.</p> : undefined}
        {describeOtherNodes(task, nodeName).map((line) => (
          <p key={line} class="quiet">
            <Text>{line}</Text>
          </p>
        ))}
      </details>
      <TaskActions eventId={eventId} subject={subject} task={task} />
    </section>
  );
}

function TaskResult({ result }: { readonly result: Result }) {
  const { answer, model, agent, endpoint, durationMs, degraded, lentBy, incomplete } = result;
  const service = endpoint && `the service ${endpoint}`;
  const rules = result.isFromLeads ? 'the leads' : 'offline rules';
  const engineName = agent ?? service ?? model ?? (getAnswerer(result).judges ? 'a model' : rules);
  return (
    <div class="answer">
      {incomplete && (
        <p>
          <strong>Incomplete</strong>, because {formatCause(incomplete)}
          {incomplete.problem && <Text>{` (${incomplete.problem})`}</Text>}.{' '}
          {formatUnreadFiles(incomplete) !== '' && <Text>{`Not fully read: ${formatUnreadFiles(incomplete)}.`}</Text>}
        </p>
      )}
      <Markdown>{answer.summary}</Markdown>
      {answer.findings.length > 0 && (
        <ul class="findings">
          {answer.findings.map((finding) => (
            <FindingLine key={`${finding.title}${finding.where}${finding.line}`} finding={finding} />
          ))}
        </ul>
      )}
      {answer.recommendations.map((text) => (
        <Markdown key={text}>{`→ ${text}`}</Markdown>
      ))}
      {describeTeamwork(result).map((text) => (
        <p key={text} class="quiet">
          <Text>{text}</Text>
        </p>
      ))}
      <p class="quiet">
        {result.passed === undefined || getAnswerer(result).judges
          ? `Answered by ${engineName}`
          : 'Skipped without a model call'}
        {lentBy && ` of the partner ${lentBy.org}`}
        {incomplete?.cause !== 'pending' && ` in ${formatElapsed(durationMs)}`}
        {degraded && ` (${degraded})`}
        {result.definitions && <Text>{`, with the instructions of ${formatSetStamp(result.definitions)}`}</Text>}
      </p>
    </div>
  );
}

function FindingLine({ finding: { severity, title, detail, where, line } }: { readonly finding: Finding }) {
  return (
    <li>
      <SeverityTag is={severity} />{' '}
      <strong>
        <Text>{title}</Text>
      </strong>
      {where && (
        <code>
          <bdi>{sanitizeText(line === undefined ? where : `${where}:${line}`)}</bdi>
        </code>
      )}
      <Markdown>{detail}</Markdown>
    </li>
  );
}

function TaskActions({ eventId, subject, task }: Omit<EventTaskProps, 'names'>) {
  const { slot, state, isCancelled, actions, run } = task;
  if (state === 'dead' && !isCancelled) return <DeadTaskActions eventId={eventId} subject={subject} task={task} />;
  const hasRun = run !== undefined && !isFinalPhase(run.phase);
  return <SessionActions id={eventId} slot={slot} actions={actions} hasRun={hasRun} />;
}
