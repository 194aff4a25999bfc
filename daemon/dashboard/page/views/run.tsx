import { useEffect, useRef, useState } from 'preact/hooks';
import type { RunLine } from '../../../../protocols/api/run.ts';
import { act } from '../acts.ts';
import { open } from '../api.ts';
import { ActButton } from '../parts/act-button.tsx';
import { Answered, Empty } from '../parts/answered.tsx';
import { Facts } from '../parts/facts.tsx';
import { State } from '../parts/state.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { count, dollars, plain } from '../parts/words.ts';
import { hrefOf } from '../place.ts';
import { useAnswer } from '../use-answer.ts';

const OVER: ReadonlySet<string> = new Set(['Succeeded', 'Failed', 'Cancelled']);

/** The phase also depends on the Job, whose changes are in no log. */
const REFRESH_MS = 3_000;

/** A coding agent: its progress, what it says, and what it changed. */
export function Run({ id }: { readonly id: string }) {
  return (
    <Answered asked={useAnswer('runs', { run: id, all: 'true' }, { everyMs: REFRESH_MS })}>
      {(runs) => {
        const run = runs.find((each) => each.run === id);
        if (run === undefined)
          return <Empty title={`Run ${id} not found.`}>It may be past the retention period.</Empty>;
        return <Shown run={run} />;
      }}
    </Answered>
  );
}

function Shown({ run: line }: { readonly run: RunLine }) {
  const { run, kind, repository, branches, phase, since, cluster, attempt, message, usage, eventId, slot } = line;
  const isOver = OVER.has(phase);
  const isCancelled = phase === 'Cancelled';
  const order = (word: 'pause' | 'resume' | 'cancel', done: string) => () =>
    act('orderSession', { id: eventId, slot, order: word }, done);
  return (
    <article>
      <p class="quiet">
        <a href={hrefOf('work', '', { tab: 'runs' })}>Coding agents</a> / <code>{run}</code>
      </p>
      <h1>
        {kind} · <Text>{repository}</Text> <State is={phase} />
      </h1>
      <Facts
        rows={[
          ['Branch', <Text key="branch">{branches.join(', ')}</Text>],
          [
            'Where',
            <span key="where">
              {cluster}, attempt {attempt}, since <Ago at={since} />
            </span>,
          ],
          ['Reason', message && <Text key="because">{message}</Text>],
          ['Cost', usage && `${dollars(usage.costNanoUsd)}, ${count(usage.calls, 'call')}`],
          [
            'Event',
            <a key="event" href={hrefOf('events', eventId)}>
              view event
            </a>,
          ],
          ['Editor', !isOver && <code key="editor">mindmesh runs editor {run}</code>],
        ]}
      />
      {!isOver && (
        <div class="acts">
          <ActButton run={order('pause', 'Run suspended. Its branch and commits are kept.')}>Suspend</ActButton>
          <ActButton run={order('resume', 'Run resumed from its branch.')}>Resume</ActButton>
          <ActButton
            confirm="A cancelled run cannot be resumed. Commits that it pushed are kept."
            run={order('cancel', 'Run cancelled.')}
          >
            Cancel
          </ActButton>
        </div>
      )}
      <h2>Output</h2>
      {isCancelled ? (
        <p class="quiet">The output of a cancelled run is not kept.</p>
      ) : (
        <Output path={isOver ? `/v1/runs/output?run=${run}` : `/v1/runs/logs?run=${run}&follow=true`} />
      )}
      {isOver && !isCancelled && (
        <>
          <h2>Changes</h2>
          <Output path={`/v1/runs/output?run=${run}&artifact=patch`} isPatch />
        </>
      )}
    </article>
  );
}

/** As much as a person reads. The command line has the rest. */
const SHOWN_CHARACTERS = 200_000;

/** Text of the node as it arrives. */
function Output({ path, isPatch = false }: { readonly path: string; readonly isPatch?: boolean }) {
  const [text, setText] = useState('');
  const [problem, setProblem] = useState('');
  const box = useRef<HTMLPreElement>(null);
  useEffect(() => {
    const end = new AbortController();
    setText('');
    setProblem('');
    const read = async () => {
      const { body } = await open(path, { signal: end.signal });
      if (body === null) return;
      for await (const part of body.pipeThrough(new TextDecoderStream())) {
        setText((before) => (before + part).slice(-SHOWN_CHARACTERS));
      }
    };
    read().catch((error: Error) => {
      if (!end.signal.aborted) setProblem(error.message);
    });
    return () => end.abort();
  }, [path]);
  useEffect(() => {
    if (!isPatch) box.current?.scrollTo(0, box.current.scrollHeight);
  }, [text, isPatch]);
  if (problem !== '') return <p class="quiet">{problem}</p>;
  if (text === '') return <p class="quiet">No output yet.</p>;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: without it, nobody could scroll by keyboard
    <pre ref={box} tabIndex={0}>
      {isPatch ? plain(text).split('\n').map(patchLine) : plain(text)}
    </pre>
  );
}

function patchLine(line: string, at: number) {
  const kind = /^\+(?!\+\+ )/.test(line) ? 'added' : /^-(?!-- )/.test(line) ? 'removed' : '';
  return (
    <span key={at} class={kind}>
      {line}
      {'\n'}
    </span>
  );
}
