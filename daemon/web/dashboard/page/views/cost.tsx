import { sumBy } from '#lib/sum.ts';
import type { UsageGroup, UsageLine, UsageView } from '#protocols/api/usage.ts';
import { describeUsageNames } from '#protocols/display/usage-text.ts';
import { computeUsedShare, formatBudgets, type Setting } from '../parts/budget-lines.ts';
import { count, formatDollars } from '../parts/format.ts';
import { Empty, QueryResult } from '../parts/query-result.tsx';
import { renderHiddenHeader, renderNumberHeader, Table } from '../parts/table.tsx';
import { buildHref, route } from '../router.ts';
import { useQuery } from '../use-query.ts';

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

const isGroup = (text: string): text is Group => Object.hasOwn(GROUPS, text);

/** Model usage and budgets. */
export function Cost() {
  const { by: requested = 'general' } = route.value.query;
  const by = isGroup(requested) ? requested : 'general';
  return (
    <>
      <h1>Cost</h1>
      <nav class="tabs" aria-label="Groups">
        {Object.entries(GROUPS).map(([name, title]) => (
          <a key={name} href={buildHref('cost', '', { by: name })} aria-current={name === by ? 'page' : undefined}>
            by {title.toLowerCase()}
          </a>
        ))}
      </nav>
      <Spending by={by} />
      <Budgets />
    </>
  );
}

function Spending({ by }: { readonly by: Group }) {
  const ownOrg = useQuery('status').answer?.org ?? '';
  const query = useQuery('usage', { by: by === 'org' ? 'repository' : by });
  return (
    <QueryResult asked={query}>
      {(usage) => <Usage by={by} usage={by === 'org' ? { ...usage, lines: groupByOrg(usage.lines, ownOrg) } : usage} />}
    </QueryResult>
  );
}

/** Work for a partner is booked under this prefix, instead of a repository. */
const PARTNER_PREFIX = 'org/';

function groupByOrg(lines: readonly UsageLine[], ownOrg: string): UsageLine[] {
  const orgs = Map.groupBy(lines, ({ name }) =>
    name.startsWith(PARTNER_PREFIX) ? name.slice(PARTNER_PREFIX.length) : ownOrg,
  );
  return [...orgs].map(([name, parts]) => {
    const sumOf = (figure: 'calls' | 'promptTokens' | 'completionTokens' | 'costNanoUsd') =>
      sumBy(parts, (part) => part[figure]);
    return {
      name,
      calls: sumOf('calls'),
      costNanoUsd: sumOf('costNanoUsd'),
      promptTokens: sumOf('promptTokens'),
      completionTokens: sumOf('completionTokens'),
    };
  });
}

interface UsageProps {
  readonly by: Group;
  readonly usage: UsageView;
}

function Usage({ by, usage }: UsageProps) {
  const { since, lines, total } = usage;
  if (lines.length === 0) {
    return (
      <Empty title="No model calls yet.">
        Without a model, generals use fixed rules. Run <code>mindmesh config explain model.apiKey</code> to see how to
        set one.
      </Empty>
    );
  }
  const maxCost = Math.max(...lines.map(({ costNanoUsd }) => costNanoUsd), 1);
  return (
    <>
      <p>
        <strong>{formatDollars(total.costNanoUsd)}</strong> since {since} for {count(total.calls, 'call')}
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
        {lines.map(({ name, costNanoUsd, calls, promptTokens, completionTokens }) => (
          <tr key={name}>
            <td>{name || 'none'}</td>
            <td class="number">{formatDollars(costNanoUsd)}</td>
            <td>
              <meter max={maxCost} value={costNanoUsd} aria-label={`Share of ${name || 'none'}`} />
            </td>
            <td class="number">{calls.toLocaleString('en')}</td>
            <td class="number">{(promptTokens + completionTokens).toLocaleString('en')}</td>
          </tr>
        ))}
      </Table>
      {describeUsageNames(usage).map((note) => (
        <p key={note} class="quiet">
          {note}.
        </p>
      ))}
    </>
  );
}

/** The budgets that hold on this node. */
function Budgets() {
  const query = useQuery('config');
  const inherited = useQuery('status').answer?.inherited ?? [];
  const settings = [...(query.answer ?? []), ...inherited];
  const today = new Date().toISOString().slice(0, 10);
  const { answer: month } = useQuery('usage', { by: 'day', since: `${today.slice(0, 8)}01` });
  return (
    <>
      <h2>Budgets</h2>
      {month && (
        <>
          <Spent period="day" spent={month.lines.find(({ name }) => name === today)} settings={settings} />
          <Spent period="month" spent={month.total} settings={settings} />
        </>
      )}
      <QueryResult asked={query}>{() => <BudgetList lines={formatBudgets(settings)} />}</QueryResult>
    </>
  );
}

interface SpentProps {
  readonly period: 'day' | 'month';
  readonly spent: UsageView['total'] | undefined;
  readonly settings: readonly Setting[];
}

function Spent({ period, spent, settings }: SpentProps) {
  const share = computeUsedShare(settings, period, spent);
  return (
    <p>
      {period === 'day' ? 'Today' : 'This month'}: <strong>{formatDollars(spent?.costNanoUsd ?? 0)}</strong>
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
