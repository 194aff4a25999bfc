import type { IncidentView } from '#protocols/api/incidents.ts';
import type { SubjectView } from '#protocols/api/results.ts';
import { listPlaceFacts } from '#protocols/display/alert-text.ts';
import { formatChangeVerdict } from '#protocols/display/change-text.ts';
import { formatEnding } from '#protocols/display/ending-text.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import type { Result } from '#protocols/work/result.ts';
import { runAction } from '../../actions.ts';
import { ActionButton } from '../../parts/action-button.tsx';
import { FollowUps } from '../../parts/conversation.tsx';
import { CodeText } from '../../parts/fix.tsx';
import { count } from '../../parts/format.ts';
import { Heading } from '../../parts/heading.tsx';
import { Link } from '../../parts/link.tsx';
import { Markdown } from '../../parts/markdown.tsx';
import { SeverityTag } from '../../parts/severity.tsx';
import { State } from '../../parts/state.tsx';
import { Prose, Text } from '../../parts/text.tsx';
import { Ago } from '../../parts/time.tsx';
import { buildHref } from '../../router.ts';
import { formatCost } from '../results/review-costs.tsx';
import { Timeline } from '../results/timeline.tsx';
import './incident.css';

const COMMANDS = {
  revert: ['Propose a revert', 'Opens a pull request that reverts the suspect change. A person merges it.'],
  issue: ['Open an issue', 'Opens an issue with the latest diagnosis.'],
  investigate: ['Investigate again', 'Starts a new investigation, which counts against the hourly limit.'],
} as const;

/** An alert with its incident: where it fires, why, and what to do. */
export function IncidentPage({ view, incident }: { readonly view: SubjectView; readonly incident: IncidentView }) {
  const { eventId, alerts, omitted, diagnosis, ending } = incident;
  const own = alerts.find(({ subject }) => subject === view.subject);
  const firing = alerts.filter(({ state }) => state === 'firing');
  const change = diagnosis?.result.change && formatChangeVerdict(diagnosis.result.change);
  return (
    <article class="subject incident">
      <Heading parent="Results" place={view.subject} title={own?.name || view.title} />
      <ul class="byline">
        <li>{own?.state === 'firing' ? <SeverityTag is={own.severity} /> : <State is={own?.state ?? 'resolved'} />}</li>
        {firing.length > 0 && (
          <li>
            {alerts.length > 1 && omitted === 0 ? `${firing.length} of ${alerts.length} alerts firing` : 'firing'}
          </li>
        )}
        <li>
          {formatCost({
            tokens: view.tokens,
            nanoUsd: Math.round(view.costUsd * 1e9),
            isUnpriced: view.isUnpriced === true,
          })}
        </li>
        {view.links.map(({ name, url }) => (
          <li key={name}>
            <Link to={url}>{`${name} on ${URL.parse(url)?.hostname ?? 'its source'}`}</Link>
          </li>
        ))}
      </ul>
      {own?.state === 'unreported' && (
        <p class="banner">This alert has sent no end, and no reminder for more than a day. It may be silenced.</p>
      )}
      <Summary
        incident={incident}
        tone={alerts.every(({ state }) => state === 'resolved') ? 'clear' : (firing[0]?.severity ?? 'info')}
      />
      {diagnosis && <Evidence {...diagnosis} />}
      {change && (
        <>
          <h2>{diagnosis?.result.change?.suspect ? 'Suspect change' : 'Changes'}</h2>
          <Markdown>{change}</Markdown>
        </>
      )}
      <h2>{count(alerts.length + omitted, 'alert')}</h2>
      <ul class="alerts">
        {alerts.map(({ subject, name, place, severity, state, startedAt, endedAt }, at) => (
          <li key={at}>
            <span>
              {subject === view.subject ? (
                <Text>{name}</Text>
              ) : (
                <a href={buildHref('results', subject)}>
                  <Text>{name}</Text>
                </a>
              )}
            </span>
            <span>
              {state === 'firing' && <SeverityTag is={severity} />} <State is={state} />
            </span>
            <Text>{place}</Text>
            <span>
              {endedAt === undefined ? 'started' : 'ended'} <Ago at={endedAt ?? startedAt} />
            </span>
          </li>
        ))}
      </ul>
      {omitted > 0 && <p class="quiet">The list omits {count(omitted, 'alert')}.</p>}
      {ending && (
        <>
          <h2>Ending</h2>
          <Markdown>{formatEnding({ ...ending, diagnosis: undefined, suspect: undefined }).join('\n')}</Markdown>
        </>
      )}
      <h2>Questions and commands</h2>
      <FollowUps follows={eventId} questions={incident.questions} />
      <h2>Timeline</h2>
      {view.omitted > 0 && <p class="banner">The timeline omits {count(view.omitted, 'older event')}.</p>}
      <Timeline entries={view.timeline} />
    </article>
  );
}

function Summary({ incident, tone }: { readonly incident: IncidentView; readonly tone: string }) {
  const { eventId: id, place, diagnosis, progress, commands } = incident;
  const steps = diagnosis?.result.answer.recommendations ?? [];
  return (
    <section class={`card diagnosis ${tone}`}>
      <dl>
        {listPlaceFacts(place).map(([label, names]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>
              <Text>{names}</Text>
            </dd>
          </div>
        ))}
      </dl>
      <h2>{diagnosis?.label ?? 'Diagnosis'}</h2>
      {diagnosis && (
        <div class="cause">
          {diagnosis.result.isFromLeads ? <Text>{diagnosis.cause}</Text> : <Markdown>{diagnosis.cause}</Markdown>}
        </div>
      )}
      {progress && (
        <p class="banner" role="status">
          <CodeText>{progress}</CodeText>
        </p>
      )}
      {steps.length > 0 && <h2>{steps.length > 1 ? 'Next steps' : 'Next step'}</h2>}
      {steps.map((text) => (
        <Markdown key={text}>{text}</Markdown>
      ))}
      <div class="acts">
        {commands.map((name) => (
          <ActionButton
            key={name}
            confirm={COMMANDS[name][1]}
            run={() => runAction(name, { id }, 'Requested. This page shows the result.')}
          >
            {COMMANDS[name][0]}
          </ActionButton>
        ))}
      </div>
    </section>
  );
}

function Evidence({ cause, result }: { readonly cause: string; readonly result: Result }) {
  const { answer, general, cluster, caveats = [], isFromLeads, change, incomplete } = result;
  // The summary includes the verdict on changes, which has its own section.
  const text = answer.summary.replace(change ? formatChangeVerdict(change) : '', '').trim();
  const gap = incomplete && !isFromLeads && `The diagnosis is partial, because ${formatCause(incomplete)}.`;
  return (
    <>
      <h2>Evidence</h2>
      <Markdown>
        {[text.startsWith(cause) ? text.slice(cause.length) : text, gap, ...caveats].filter(Boolean).join('\n\n')}
      </Markdown>
      {answer.findings.map(({ title, where, detail }, at) => (
        <section key={at} class="card evidence">
          <h3>
            <Text>{title}</Text>
          </h3>
          {where && (
            <small class="quiet">
              <Text>{where}</Text>
            </small>
          )}
          {/* The evidence of a lead is lines of logs and events, not Markdown. */}
          {isFromLeads ? (
            detail.split('\n').map((line, at) => <Prose key={at}>{line}</Prose>)
          ) : (
            <Markdown>{detail}</Markdown>
          )}
        </section>
      ))}
      <p class="quiet">
        <small>
          <Text>{`From ${general} in ${cluster}.${answer.omitted ? ` ${count(answer.omitted, 'more finding')} did not fit.` : ''}`}</Text>
        </small>
      </p>
    </>
  );
}
