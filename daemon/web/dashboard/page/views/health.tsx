import { useState } from 'preact/hooks';
import type { CheckView } from '#protocols/api/doctor.ts';
import type { LiveMessage } from '#protocols/api/live.ts';
import type { StatusView } from '#protocols/api/operator.ts';
import { formatBuild } from '#protocols/build.ts';
import { formatAssumedContext } from '#protocols/display/context-text.ts';
import { runAction } from '../actions.ts';
import { ActionButton } from '../parts/action-button.tsx';
import { ConcernCard } from '../parts/concern-card.tsx';
import { Facts } from '../parts/facts.tsx';
import { Fix } from '../parts/fix.tsx';
import { count, formatElapsed } from '../parts/format.ts';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { State } from '../parts/state.tsx';
import { Text } from '../parts/text.tsx';
import { useQuery } from '../use-query.ts';

const REFRESH_MS = 10_000;

function changesDeadLetters(message: LiveMessage): boolean {
  return message.type === 'changed' && message.lists.includes('deadLetters');
}

/** Concerns of all nodes of the organisation, each with its fix. */
export function Health() {
  return (
    <>
      <h1>Health</h1>
      <QueryResult asked={useQuery('status', undefined, { everyMs: REFRESH_MS, changes: changesDeadLetters })}>
        {(status) => (
          <>
            {status.concerns.length === 0 ? (
              <Empty title={status.unreported ? 'No problems reported.' : 'No problems found.'} />
            ) : (
              status.concerns.map((concern) => (
                <ConcernCard key={concern.level + concern.about + concern.problem} concern={concern} />
              ))
            )}
            {status.assumedContexts?.map((assumed) => (
              <p key={assumed.model}>
                <Text>{formatAssumedContext(assumed)}</Text>
              </p>
            ))}
            {status.unreported && (
              <p>
                Health unknown for <Text>{status.unreported.join(', ')}</Text>: no report has arrived. Run{' '}
                <code>mindmesh status</code> on those nodes.
              </p>
            )}
            <Doctor />
            <h2>This node</h2>
            <Node status={status} />
          </>
        )}
      </QueryResult>
    </>
  );
}

/** Checks the dependencies of all nodes. Takes some seconds, so it runs only on request. */
function Doctor() {
  const [checks, setChecks] = useState<readonly CheckView[]>([]);
  return (
    <>
      <div class="acts">
        <ActionButton run={async () => setChecks((await runAction('doctor', {}, 'Diagnostics finished.')) ?? [])}>
          Run diagnostics
        </ActionButton>
      </div>
      {checks.length > 0 && (
        <ul class="plain">
          {checks.map(({ name, state, about, fix, nodes }) => (
            <li key={`${name} ${nodes}: ${about}`}>
              <State is={state} /> <strong>{name}</strong>: <Text>{about}</Text>
              {nodes && <span class="quiet"> ({nodes.join(', ')})</span>}
              {fix && (
                <div class="quiet">
                  <Fix>{fix}</Fix>
                </div>
              )}
            </li>
          ))}
        </ul>
      )}
    </>
  );
}

function Node({ status }: { readonly status: StatusView }) {
  const { name, org, cluster, region, roles, uptimeMs, rssMb, model, log, events, peer } = status;
  return (
    <Facts
      rows={[
        ['Name', `${name}, ${roles.join(', ')}`],
        ['Location', `${org}, cluster ${cluster}, region ${region}`],
        ['Events', `${events.total.toLocaleString('en')} received, ${events.open} open`],
        ['Log', `${count(log.records, 'record')} in ${count(log.logs, 'log')}`],
        ['Model', roles.includes('general') && model],
        ['Build', `${formatBuild(status)}, up for ${formatElapsed(uptimeMs)}, ${Math.round(rssMb)} MiB`],
        ['Peer id', peer],
      ]}
    />
  );
}
