import type { TaskView } from '../../../../protocols/api/operator.ts';
import { causeText, shownState, unreadText } from '../../../../protocols/incomplete.ts';
import type { Finding, Result } from '../../../../protocols/result.ts';
import { act } from '../acts.ts';
import { ActButton } from '../parts/act-button.tsx';
import { Effects } from '../parts/effects.tsx';
import { Fix } from '../parts/fix.tsx';
import { State } from '../parts/state.tsx';
import { Table } from '../parts/table.tsx';
import { Prose, Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { count, duration } from '../parts/words.ts';
import { hrefOf } from '../place.ts';

interface StoryTaskProps {
  readonly eventId: string;
  readonly task: TaskView;
  /** Peer id → name. */
  readonly names: Readonly<Record<string, string>>;
}

/** One general's part of an event: who was asked, who took it, what came of it. */
export function StoryTask({ eventId, task, names }: StoryTaskProps) {
  const { slot, state, rule, attempts, run, effects, result, dead, fix, waitsFor, awaits } = task;
  const nodeOf = (peer: string) => names[peer] ?? `…${peer.slice(-8)}`;
  return (
    <section class="card">
      <h3>
        {slot} <State is={shownState(state, task.result?.incomplete?.state)} />
      </h3>
      {rule && (
        <p class="quiet">
          Rule: <Text>{rule}</Text>
        </p>
      )}
      <ul class="plain">
        {task.acceptedBy && attempts.length === 0 && <li>Accepted by {nodeOf(task.acceptedBy)}</li>}
        {attempts.map(({ number, by, startedAt, error }) => (
          <li key={number}>
            Attempt {number} on {nodeOf(by)}, <Ago at={startedAt} />
            {error && (
              <>
                {': '}
                <Text>{error}</Text>
              </>
            )}
          </li>
        ))}
        {run && (
          <li>
            Coding agent <a href={hrefOf('runs', run.run)}>{run.run}</a> <State is={run.phase} />
          </li>
        )}
        {waitsFor && <li>Waiting for {waitsFor.service ?? 'its general to recover'}</li>}
        {awaits && (
          <li>
            Waiting for approval: <a href={hrefOf('waiting')}>review it</a>
          </li>
        )}
        {dead && (
          <li>
            Dead letter: <Text>{dead}</Text>
          </li>
        )}
        {fix && (
          <li>
            <Fix>{fix}</Fix>
          </li>
        )}
      </ul>
      {result && <Answer result={result} />}
      {effects && <Effects effects={effects} />}
      <details>
        <summary>Node selection: {count(task.candidates.length, 'candidate')}</summary>
        <Table>
          <thead>
            <tr>
              <th>Node</th>
              <th>Cluster</th>
              <th>Rank</th>
              <th>Reason</th>
            </tr>
          </thead>
          <tbody>
            {task.candidates.map(({ peer, cluster, rank, reason }) => (
              <tr key={peer}>
                <td>{nodeOf(peer)}</td>
                <td>{cluster}</td>
                <td>{rank === undefined ? 'skipped' : rank + 1}</td>
                <td>{reason}</td>
              </tr>
            ))}
          </tbody>
        </Table>
      </details>
      <TaskActs eventId={eventId} task={task} />
    </section>
  );
}

function Answer({ result }: { readonly result: Result }) {
  const { answer, engine, model, agent, durationMs, degraded, lentBy, incomplete } = result;
  const who = agent ?? model ?? (engine === 'model' ? 'a model' : 'offline rules');
  return (
    <div class="answer">
      {incomplete && (
        <p>
          <strong>Incomplete</strong>, because {causeText(incomplete)}.{' '}
          {unreadText(incomplete) !== '' && <Text>{`Not fully read: ${unreadText(incomplete)}.`}</Text>}
        </p>
      )}
      <Prose>{answer.summary}</Prose>
      {answer.findings.length > 0 && (
        <ul class="findings">
          {answer.findings.map((finding) => (
            <FindingLine key={`${finding.title}${finding.where}${finding.line}`} finding={finding} />
          ))}
        </ul>
      )}
      {answer.recommendations.map((text) => (
        <Prose key={text}>{`→ ${text}`}</Prose>
      ))}
      <p class="quiet">
        Answered by {who}
        {lentBy && ` at ${lentBy.org}`} in {duration(durationMs)}
        {degraded && ` (${degraded})`}
      </p>
    </div>
  );
}

function FindingLine({ finding: { severity, title, detail, where, line } }: { readonly finding: Finding }) {
  return (
    <li>
      <strong>
        {severity}: <Text>{title}</Text>
      </strong>
      {where && (
        <code>
          <Text>{line === undefined ? where : `${where}:${line}`}</Text>
        </code>
      )}
      <Prose>{detail}</Prose>
    </li>
  );
}

const ENDED: ReadonlySet<string> = new Set(['done', 'superseded', 'dead']);

function TaskActs({ eventId, task: { slot, state } }: Pick<StoryTaskProps, 'eventId' | 'task'>) {
  const of = { id: eventId, slot };
  if (state === 'dead') {
    return (
      <div class="acts">
        <ActButton isMain run={() => act('retry', of, `Retrying ${slot}.`)}>
          Retry
        </ActButton>
        <ActButton
          confirm="Removes the task from the dead-letter queue. It stays in the log."
          run={() => act('drop', of, `Dropped ${slot}.`)}
        >
          Drop
        </ActButton>
      </div>
    );
  }
  if (ENDED.has(state)) return null;
  const order = (word: 'pause' | 'resume' | 'cancel', done: string) => () =>
    act('orderSession', { ...of, order: word }, `${slot} ${done}.`);
  return (
    <div class="acts">
      <ActButton
        asks="Message to the agent"
        run={(text) => act('orderSession', { ...of, order: 'steer', text }, `${slot} reads it at its next turn.`)}
      >
        Steer
      </ActButton>
      <ActButton run={order('pause', 'pauses after its current step')}>Pause</ActButton>
      <ActButton run={order('resume', 'continues')}>Resume</ActButton>
      <ActButton
        confirm="A cancelled task cannot be resumed. What it has already published is kept."
        run={order('cancel', 'is cancelled')}
      >
        Cancel
      </ActButton>
    </div>
  );
}
