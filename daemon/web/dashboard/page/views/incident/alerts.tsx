import { useState } from 'preact/hooks';
import type { IncidentView } from '#protocols/api/incidents.ts';
import { SHOWN_ALERTS } from '#protocols/display/alert-text.ts';
import { count } from '../../parts/format.ts';
import { SeverityTag } from '../../parts/severity.tsx';
import { State } from '../../parts/state.tsx';
import { Text } from '../../parts/text.tsx';
import { Ago } from '../../parts/time.tsx';

/** The alerts of an incident, each with its own state. A long list is collapsed. */
export function Alerts({ incident: { alerts, total, omitted } }: { readonly incident: IncidentView }) {
  const [isExpanded, setExpanded] = useState(false);
  const shown = isExpanded ? alerts : alerts.slice(0, SHOWN_ALERTS);
  return (
    <>
      <header class="headline">
        <h2>{count(total, 'alert')}</h2>
        {alerts.length > SHOWN_ALERTS && (
          <button type="button" class="plain" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
            {isExpanded ? 'Show fewer' : `Show ${alerts.length - SHOWN_ALERTS} more`}
          </button>
        )}
      </header>
      <ul class="alerts">
        {shown.map(({ name, place, symptom, severity, state, startedAt, endedAt }, at) => (
          <li key={at}>
            <Text>{name}</Text>
            <span>
              {state === 'firing' && <SeverityTag is={severity} />} <State is={state} />
            </span>
            <Text>{[place, symptom].filter(Boolean).join(' · ')}</Text>
            <span>
              {endedAt === undefined ? 'started' : 'ended'} <Ago at={endedAt ?? startedAt} />
            </span>
          </li>
        ))}
      </ul>
      {isExpanded && omitted > 0 && <p class="quiet">The list omits {count(omitted, 'alert')}.</p>}
    </>
  );
}
