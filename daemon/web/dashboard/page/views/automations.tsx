import cronstrue from 'cronstrue';
import type { AutomationLine, LastRun } from '#protocols/api/automations.ts';
import { formatCampaignCost } from '#protocols/display/campaign-text.ts';
import { runAction } from '../actions.ts';
import { hasRole } from '../me.ts';
import { ActionButton } from '../parts/action-button.tsx';
import { CampaignTable } from '../parts/campaign.tsx';
import { Facts } from '../parts/facts.tsx';
import { formatKind, sanitizeText } from '../parts/format.ts';
import { Link } from '../parts/link.tsx';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { State } from '../parts/state.tsx';
import { Text } from '../parts/text.tsx';
import { Ago, Due } from '../parts/time.tsx';
import { buildHref } from '../router.ts';
import { SCANNING, useQuery } from '../use-query.ts';

/** The next run of a schedule changes without a live message. */
const REFRESH_MS = 60_000;

/** The Markdown generals, each with its trigger and its last run. */
export function Automations() {
  return (
    <>
      <h1>Automations</h1>
      <QueryResult
        asked={useQuery('automations', undefined, { ...SCANNING, everyMs: REFRESH_MS })}
        empty={
          <Empty title="No automations yet.">
            An automation is a Markdown file that says when to run and what to do. Copy one from mindmesh’s{' '}
            <code>examples/automations</code> into a directory, and run <code>mindmesh apply DIR</code>
          </Empty>
        }
      >
        {(lines) => lines.toSorted(byNeed).map((line) => <Automation key={line.general} line={line} />)}
      </QueryResult>
    </>
  );
}

/** Those that have proposals to approve come first. */
function byNeed(a: AutomationLine, b: AutomationLine): number {
  return Number(b.pendingProposals !== undefined) - Number(a.pendingProposals !== undefined);
}

function Automation({ line }: { readonly line: AutomationLine }) {
  const { general, title, schedule, repositories, service, last, pendingProposals: pending } = line;
  return (
    <section class="card">
      <header>
        <h2>
          <a href={buildHref('generals', general)}>{sanitizeText(title)}</a>
        </h2>
        <RunButton line={line} />
      </header>
      <Facts
        rows={[
          ['Trigger', <Text key="trigger">{describeTrigger(line)}</Text>],
          ['Runs on', repositories?.join(', ')],
          ['Service', service],
          ['Next run', schedule?.next && <Due at={schedule.next} />],
          ['Proposals', pending && <a href={buildHref('waiting')}>{describePending(pending, last)}</a>],
          ['Last run', last ? <RunSummary run={last} /> : 'none recently'],
          ['Proposal', last?.proposal && <Link to={last.proposal.url}>{last.proposal.subject}</Link>],
        ]}
      />
      {last?.campaign && <CampaignTable eventId={last.eventId} campaign={last.campaign} />}
    </section>
  );
}

/** The table below shows only the last run. */
function describePending(pending: number, last: LastRun | undefined): string {
  const shown =
    last?.campaign?.rows.filter(({ state, isEdited }) => state === 'waiting-for-approval' || isEdited).length ??
    pending;
  return `${pending} waiting for approval${pending > shown ? `, ${pending - shown} of them not in the table below` : ''}`;
}

function describeTrigger({ schedule, matches, isManual }: AutomationLine): string {
  if (schedule !== undefined) return `${describeCron(schedule.cron)} (${schedule.timeZone})`;
  const events = matches.map(({ command, ci, type, kind = [], label, branch }) => {
    // Only the match for alerts names types.
    const kinds = type ? 'alert' : ci ? 'CI failed' : [kind].flat().map(formatKind).join(', ');
    const conditions = `${label ? ` with the label ${label}` : ''}${branch ? ` on ${branch}` : ''}`;
    return `${command ? `the comment /mindmesh ${command}` : kinds}${conditions}`;
  });
  return [...new Set(events)].join('; ') || (isManual ? 'a person runs it' : 'a question');
}

function describeCron(cron: string): string {
  try {
    return cronstrue.toString(cron, { use24HourTimeFormat: true, verbose: true });
  } catch {
    // The scheduler knows a few forms that this library does not.
    return `the schedule ${cron}`;
  }
}

function RunSummary({ run }: { readonly run: LastRun }) {
  return (
    <>
      <a href={buildHref('events', run.eventId)}>
        <Ago at={run.at} />
      </a>{' '}
      <State is={run.state} /> · {formatCampaignCost(run)}
      {/#\d+$/.test(run.subject) && <Text>{` · ${run.subject}`}</Text>}
    </>
  );
}

function RunButton({ line }: { readonly line: AutomationLine }) {
  const { general, title, schedule, isManual, repositories, service } = line;
  // The endpoint requires the role applier, which among people only admins have.
  if (!hasRole('admin') || !(schedule || isManual)) return null;
  const scope = repositories ? `Only these repositories (default: ${repositories.join(', ')})` : 'Repositories';
  return (
    <ActionButton
      confirm={`Starts “${title}” now. It calls the ${service ? 'service' : 'model'}, and may post its results.`}
      asks={repositories || isManual ? scope : undefined}
      isOptional={repositories !== undefined}
      run={(names) =>
        runAction('runGeneral', { general, repositories: names.match(/[^\s,]+/g) ?? [] }, `Started ${title}.`)
      }
    >
      Run
    </ActionButton>
  );
}
