import type { UsageFigures, UsageGroup, UsageLine, UsageView } from '#protocols/api/usage.ts';
import { describeUsageNames, formatUsageCost, formatUsageName, sumUsage } from '#protocols/display/usage-text.ts';
import { DEFAULT_PERIOD_DAYS, findFirstDay, findFirstDayOfMonth, formatPeriod } from '#protocols/work/period.ts';
import { computeUsedShare, formatBudgets, type Setting } from '../parts/budget-lines.ts';
import { count, formatDollars, sanitizeText } from '../parts/format.ts';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { RangePicker, readScope, type Scope } from '../parts/range-picker.tsx';
import { renderHiddenHeader, renderNumberHeader, Table } from '../parts/table.tsx';
import { Text } from '../parts/text.tsx';
import { now } from '../parts/time.tsx';
import { UnpricedNote } from '../parts/unpriced-note.tsx';
import { buildHref, route } from '../router.ts';
import { type QueryOptions, SCANNING, useQuery } from '../use-query.ts';

/** The node groups by everything but the org. */
type Group = UsageGroup | 'org';

const GROUPS: Readonly<Record<Group, string>> = {
  org: 'Organisation',
  general: 'General',
  repository: 'Repository',
  'pull-request': 'Pull request',
  asker: 'Asker',
  model: 'Model',
  day: 'Day',
};

/** A model call changes the sums without a message. */
const LIVE: QueryOptions = { ...SCANNING, everyMs: 60_000 };

const isGroup = (text: string): text is Group => Object.hasOwn(GROUPS, text);

/** Model usage and budgets. */
export function Cost() {
  const { by: requested = 'general' } = route.value.query;
  const by = isGroup(requested) ? requested : 'general';
  const { range, repository } = readScope(String(DEFAULT_PERIOD_DAYS));
  // The sums are kept by day, so hours mean what they do for `mindmesh usage --since`.
  const days = range.hours === undefined ? Number(range.days) : Math.ceil(Number(range.hours) / 24);
  const scope = { range: { days: String(days) }, repository };
  return (
    <>
      <h1>Cost</h1>
      <RangePicker {...scope} hasHours={false} />
      <nav class="tabs" aria-label="Groups">
        {Object.entries(GROUPS).map(([name, title]) => (
          <a
            key={name}
            href={buildHref('cost', '', { ...route.value.query, by: name })}
            aria-current={name === by ? 'page' : undefined}
          >
            by {title.toLowerCase()}
          </a>
        ))}
      </nav>
      <Spending by={by} {...scope} />
      <Budgets />
    </>
  );
}

function Spending({ by, range: { days }, repository }: Scope & { readonly by: Group }) {
  const ownOrg = useQuery('status').answer?.org ?? 'this organisation';
  // The node rejects a range that is no number.
  const since = Number.isNaN(Number(days)) ? days : findFirstDay(now.value, Number(days));
  const query = useQuery('usage', { by: by === 'org' ? 'repository' : by, since, repository }, LIVE);
  return (
    <QueryResult asked={query}>
      {(usage) =>
        usage.lines.length === 0 ? (
          <NoCalls since={usage.since} repository={repository} />
        ) : (
          <Usage by={by} usage={by === 'org' ? { ...usage, lines: groupByOrg(usage.lines, ownOrg) } : usage} />
        )
      }
    </QueryResult>
  );
}

function NoCalls({ since, repository }: { readonly since: string; readonly repository: string }) {
  const hasNoModel = useQuery('status').answer?.model === 'offline-rules';
  return (
    <Empty title={`No model calls${repository && ` for ${sanitizeText(repository)}`} ${formatPeriod(since)}.`}>
      {hasNoModel && repository === '' && (
        <>
          This node has no model. Run <code>mindmesh config explain model.apiKey</code> to see how to set one.
        </>
      )}
    </Empty>
  );
}

/** Work for a partner is booked under this prefix, instead of a repository. */
const PARTNER_PREFIX = 'org/';

function groupByOrg(lines: readonly UsageLine[], ownOrg: string): UsageLine[] {
  const orgs = Map.groupBy(lines, ({ name }) =>
    name.startsWith(PARTNER_PREFIX) ? name.slice(PARTNER_PREFIX.length) : ownOrg,
  );
  return [...orgs].map(([name, parts]) => ({ name, ...sumUsage(parts) }));
}

interface UsageProps {
  readonly by: Group;
  readonly usage: UsageView;
}

function Usage({ by, usage }: UsageProps) {
  const { since, lines, total } = usage;
  const maxCost = Math.max(...lines.map(({ costNanoUsd }) => costNanoUsd), 1);
  return (
    <>
      <p>
        <strong>{formatUsageCost(total, formatDollars)}</strong> {formatPeriod(since)} for {count(total.calls, 'call')}
      </p>
      <Table
        columns={[
          GROUPS[by],
          renderNumberHeader('Cost'),
          renderHiddenHeader('Share'),
          renderNumberHeader('Calls'),
          renderNumberHeader('Tokens'),
        ]}
      >
        {lines.map((line) => (
          <tr key={line.name}>
            <td class="long">
              <Text>{formatUsageName(line.name)}</Text>
            </td>
            <td class="number">{formatUsageCost(line, formatDollars)}</td>
            <td>
              <meter max={maxCost} value={line.costNanoUsd} aria-label={`Share of ${formatUsageName(line.name)}`} />
            </td>
            <td class="number">{line.calls.toLocaleString('en')}</td>
            <td class="number">{(line.promptTokens + line.completionTokens).toLocaleString('en')}</td>
          </tr>
        ))}
      </Table>
      {describeUsageNames(usage).map((note) => (
        <p key={note} class="quiet">
          {note}.
        </p>
      ))}
      {total.isUnpriced && <UnpricedNote />}
    </>
  );
}

/** The budgets that hold on this node. */
function Budgets() {
  const query = useQuery('config');
  const inherited = useQuery('status').answer?.inherited ?? [];
  const settings = [...(query.answer ?? []), ...inherited];
  const today = findFirstDay(now.value, 1);
  return (
    <>
      <h2>Budgets</h2>
      <QueryResult asked={useQuery('usage', { by: 'day', since: findFirstDayOfMonth(now.value) }, LIVE)}>
        {({ lines, total }) => (
          <>
            <Spent period="day" spent={sumUsage(lines.filter(({ name }) => name === today))} settings={settings} />
            <Spent period="month" spent={total} settings={settings} />
          </>
        )}
      </QueryResult>
      <QueryResult asked={query}>{() => <BudgetList lines={formatBudgets(settings)} />}</QueryResult>
    </>
  );
}

interface SpentProps {
  readonly period: 'day' | 'month';
  readonly spent: UsageFigures;
  readonly settings: readonly Setting[];
}

function Spent({ period, spent, settings }: SpentProps) {
  const share = computeUsedShare(settings, period, spent);
  return (
    <p>
      {period === 'day' ? 'Today' : 'This month'}, in all repositories:{' '}
      <strong>{formatUsageCost(spent, formatDollars)}</strong>
      {share !== undefined && (
        <>
          , {Math.floor(100 * share)}% of the budget{' '}
          <meter value={share} low={0.8} high={0.95} optimum={0} aria-label={`Budget for the ${period}`} />
        </>
      )}
    </p>
  );
}

function BudgetList({ lines }: { readonly lines: readonly string[] }) {
  if (lines.length === 0) {
    return (
      <Empty title="This node has no budget.">
        Set <code>model.budgets.day.usd</code> or <code>model.budgets.month.usd</code> on an orchestrator to cap the
        spending.
      </Empty>
    );
  }
  return (
    <ul class="plain">
      {lines.map((line) => (
        <li key={line}>{line}</li>
      ))}
    </ul>
  );
}
