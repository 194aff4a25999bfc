import { useEffect, useRef, useState } from 'preact/hooks';
import type { RunLine } from '#protocols/api/run.ts';
import { formatUsageCost } from '#protocols/display/usage-text.ts';
import { isFinalPhase } from '#protocols/work/run-phase.ts';
import { open } from '../api.ts';
import { Facts } from '../parts/facts.tsx';
import { count, formatDollars, sanitizeText } from '../parts/format.ts';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { SessionActions } from '../parts/session-actions.tsx';
import { State } from '../parts/state.tsx';
import { TaskText } from '../parts/task-text.tsx';
import { Text } from '../parts/text.tsx';
import { Ago } from '../parts/time.tsx';
import { buildHref } from '../router.ts';
import { isAboutEvents, useQuery } from '../use-query.ts';

/** The phase also depends on the Job, whose changes are in no log. */
const REFRESH_MS = 3_000;

/** A run of a coding agent: its progress, output and changes. */
export function Run({ id }: { readonly id: string }) {
  return (
    <QueryResult asked={useQuery('runs', { run: id, all: 'true' }, { everyMs: REFRESH_MS })}>
      {(runs) => {
        const run = runs.find((each) => each.run === id);
        if (run === undefined)
          return <Empty title={`Run ${id} not found.`}>It may be past the retention period.</Empty>;
        return <RunDetails run={run} />;
      }}
    </QueryResult>
  );
}

function RunDetails({ run: line }: { readonly run: RunLine }) {
  const { run, kind, repository, branches, phase, since, cluster, attempt, message, usage, eventId, slot } = line;
  const isFinished = isFinalPhase(phase);
  const isCancelled = phase === 'Cancelled';
  const { answer: event } = useQuery('explain', { id: eventId }, { changes: isAboutEvents });
  const actions = isFinished ? undefined : event?.tasks.find((task) => task.slot === slot)?.actions;
  return (
    <article>
      <p class="quiet">
        <a href={buildHref('work', '', { tab: 'runs' })}>Coding agents</a> / <code>{run}</code>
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
          ['Cost', usage && `${formatUsageCost(usage, formatDollars)}, ${count(usage.calls, 'call')}`],
          [
            'Event',
            <a key="event" href={buildHref('events', eventId)}>
              view event
            </a>,
          ],
          ['Editor (Kubernetes only)', !isFinished && <code key="editor">mindmesh runs editor {run}</code>],
        ]}
      />
      <SessionActions id={eventId} slot={slot} actions={actions} hasRun />
      <TaskText text={event?.taskText} />
      <h2>Output</h2>
      {isCancelled ? (
        <p class="quiet">The output of a cancelled run is not kept.</p>
      ) : (
        <Output path={`/v1/runs/logs?run=${run}&follow=${!isFinished}`} />
      )}
      {isFinished && !isCancelled && (
        <>
          <h2>Changes</h2>
          <Output path={`/v1/runs/output?run=${run}&artifact=patch`} isPatch />
        </>
      )}
    </article>
  );
}

/** Only this tail is shown. The CLI prints the full output. */
const MAX_OUTPUT_CHARACTERS = 200_000;

/** Streams text from the node. */
function Output({ path, isPatch = false }: { readonly path: string; readonly isPatch?: boolean }) {
  const [text, setText] = useState('');
  const [problem, setProblem] = useState('');
  const box = useRef<HTMLPreElement>(null);
  useEffect(() => {
    const controller = new AbortController();
    setText('');
    setProblem('');
    const read = async () => {
      const { body } = await open(path, { signal: controller.signal });
      if (body === null) return;
      for await (const chunk of body.pipeThrough(new TextDecoderStream())) {
        setText((previous) => (previous + chunk).slice(-MAX_OUTPUT_CHARACTERS));
      }
    };
    read().catch((error: Error) => {
      if (!controller.signal.aborted) setProblem(error.message);
    });
    return () => controller.abort();
  }, [path]);
  useEffect(() => {
    if (!isPatch) box.current?.scrollTo(0, box.current.scrollHeight);
  }, [text, isPatch]);
  if (problem !== '') return <p class="quiet">{problem}</p>;
  if (text === '') return <p class="quiet">No output yet.</p>;
  return (
    <>
      {text.length === MAX_OUTPUT_CHARACTERS && (
        <p class="quiet">
          Only the end is shown. Run <code>mindmesh runs {isPatch ? 'output --patch' : 'logs'}</code> to see everything.
        </p>
      )}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be focusable */}
      <pre ref={box} tabIndex={0}>
        {isPatch ? sanitizeText(text).split('\n').map(renderPatchLine) : sanitizeText(text)}
      </pre>
    </>
  );
}

function renderPatchLine(line: string, index: number) {
  const kind = /^\+(?!\+\+ )/.test(line) ? 'added' : /^-(?!-- )/.test(line) ? 'removed' : '';
  return (
    <span key={index} class={kind}>
      {line}
      {'\n'}
    </span>
  );
}
