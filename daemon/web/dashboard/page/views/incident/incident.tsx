import type { IncidentView } from '#protocols/api/incidents.ts';
import { describeAlertCount, labelDiagnosis, listPlaceFacts } from '#protocols/display/alert-text.ts';
import { formatChangeVerdict } from '#protocols/display/change-text.ts';
import { formatEnding } from '#protocols/display/ending-text.ts';
import { runAction } from '../../actions.ts';
import { ActionButton } from '../../parts/action-button.tsx';
import { FollowUps } from '../../parts/conversation.tsx';
import { CodeText } from '../../parts/fix.tsx';
import { count } from '../../parts/format.ts';
import { Heading } from '../../parts/heading.tsx';
import { Link } from '../../parts/link.tsx';
import { Markdown } from '../../parts/markdown.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Prose, Text } from '../../parts/text.tsx';
import { Ago } from '../../parts/time.tsx';
import { isAboutEvents, useQuery } from '../../use-query.ts';
import { formatCost } from '../results/review-costs.tsx';
import { Timeline } from '../results/timeline.tsx';
import { Alerts } from './alerts.tsx';
import { Evidence } from './evidence.tsx';
import './incident.css';
import { IncidentTag } from './incidents.tsx';

/** The command line accepts such a suffix. */
const SHORT_ID_CHARS = 8;

const COMMANDS = {
  revert: ['Propose a revert', 'Opens a pull request that reverts the suspect change. A person merges it.'],
  issue: ['Open an issue', 'Opens an issue with the latest diagnosis.'],
  investigate: ['Investigate again', 'Starts a new investigation, which counts against the hourly limit.'],
} as const;

/** One incident: what is wrong, why, and what to do. */
export function IncidentPage({ id }: { readonly id: string }) {
  const query = useQuery('incident', { id }, { changes: isAboutEvents });
  return <QueryResult asked={query}>{(incident) => <IncidentDetails incident={incident} />}</QueryResult>;
}

function IncidentDetails({ incident }: { readonly incident: IncidentView }) {
  const { id, eventId, title, state, diagnosis, otherDiagnoses, change, ending, omittedEvents } = incident;
  const verdict = change && formatChangeVerdict(change);
  return (
    <article class="subject incident">
      <Heading parent="Incidents" place={id.slice(-SHORT_ID_CHARS)} title={title} />
      <Byline incident={incident} />
      {state === 'unreported' && (
        <p class="banner">Its alerts have sent no end, and no reminder for more than a day. They may be silenced.</p>
      )}
      <Summary incident={incident} />
      {verdict && (
        <>
          <h2>{change.suspect ? 'Suspect change' : 'Changes'}</h2>
          <Markdown>{verdict}</Markdown>
        </>
      )}
      {otherDiagnoses.length > 0 && <h2>Other diagnoses</h2>}
      {otherDiagnoses.map((other) => (
        <section key={`${other.at} ${other.about}`} class="card">
          <small class="quiet">
            <Text>{labelDiagnosis(other)}</Text> · <Ago at={other.at} />
          </small>
          <Markdown>{other.cause}</Markdown>
        </section>
      ))}
      {diagnosis && <Evidence {...diagnosis} />}
      <Alerts incident={incident} />
      {ending && (
        <>
          <h2>Ending</h2>
          <Markdown>{formatEnding({ ...ending, diagnosis: undefined, suspect: undefined }).join('\n')}</Markdown>
        </>
      )}
      <h2>Questions and commands</h2>
      <FollowUps follows={eventId} questions={incident.questions} />
      <h2>Timeline</h2>
      {omittedEvents > 0 && <p class="banner">The timeline omits {count(omittedEvents, 'older event')}.</p>}
      <Timeline entries={incident.timeline} />
    </article>
  );
}

function Byline({ incident }: { readonly incident: IncidentView }) {
  const { startedAt, endedAt, cost, links } = incident;
  return (
    <ul class="byline">
      <li>
        <IncidentTag line={incident} />
      </li>
      <li>{describeAlertCount(incident)}</li>
      <li>
        started <Ago at={startedAt} />
      </li>
      {endedAt !== undefined && (
        <li>
          ended <Ago at={endedAt} />
        </li>
      )}
      <li>{formatCost(cost)}</li>
      {links.map(({ name, url }) => (
        <li key={name}>
          <Link to={url}>{`${name} on ${URL.parse(url)?.hostname ?? 'its source'}`}</Link>
        </li>
      ))}
    </ul>
  );
}

function Summary({ incident }: { readonly incident: IncidentView }) {
  const { eventId: id, state, severity, place, symptom, diagnosis, progress, nextSteps, commands } = incident;
  return (
    <section class={`card diagnosis ${{ firing: severity, unreported: 'info', resolved: 'clear' }[state]}`}>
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
      {symptom && (
        <>
          <h2>Symptom</h2>
          <Prose>{symptom}</Prose>
        </>
      )}
      {diagnosis ? (
        <>
          <h2>
            <Text>{labelDiagnosis(diagnosis)}</Text> · <Ago at={diagnosis.at} />
          </h2>
          <div class="cause">
            {diagnosis.result.isFromLeads ? <Text>{diagnosis.cause}</Text> : <Markdown>{diagnosis.cause}</Markdown>}
          </div>
        </>
      ) : (
        <h2>Diagnosis</h2>
      )}
      {progress && (
        <p class="banner" role="status">
          <CodeText>{progress}</CodeText>
        </p>
      )}
      {nextSteps.length > 0 && <h2>{nextSteps.length > 1 ? 'Next steps' : 'Next step'}</h2>}
      {nextSteps.map((text) => (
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
