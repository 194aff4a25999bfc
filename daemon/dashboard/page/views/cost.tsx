import type { UsageGroup, UsageLine, UsageView } from '../../../../protocols/api/usage.ts';
import { Answered, Empty } from '../parts/answered.tsx';
import { budgetLines } from '../parts/budget-lines.ts';
import { Table } from '../parts/table.tsx';
import { count, dollars } from '../parts/words.ts';
import { hrefOf, place } from '../place.ts';
import { useAnswer } from '../use-answer.ts';

/** The node groups by everything but the org. */
type Group = UsageGroup | 'org';

const GROUPS: Readonly<Record<Group, string>> = {
  org: 'Organisation',
  general: 'General',
  repository: 'Repository',
  'pull-request': 'Pull request',
  model: 'Model',
  day: 'Day',
};

const isGroup = (text: string): text is Group => Object.hasOwn(GROUPS, text);

/** What models cost, and for what. */
export function Cost() {
  const { by: asked = 'general' } = place.value.query;
  const by = isGroup(asked) ? asked : 'general';
  return (
    <>
      <h1>Cost</h1>
      <nav class="tabs" aria-label="Groups">
        {Object.entries(GROUPS).map(([name, title]) => (
          <a key={name} href={hrefOf('cost', '', { by: name })} aria-current={name === by ? 'page' : undefined}>
            by {title.toLowerCase()}
          </a>
        ))}
      </nav>
      <Spent by={by} />
      <Budgets />
    </>
  );
}

function Spent({ by }: { readonly by: Group }) {
  const own = useAnswer('status').answer?.org ?? '';
  const asked = useAnswer('usage', { by: by === 'org' ? 'repository' : by });
  return (
    <Answered asked={asked}>
      {(usage) => <Usage by={by} usage={by === 'org' ? { ...usage, lines: byOrg(usage.lines, own) } : usage} />}
    </Answered>
  );
}

/** Work for a partner is booked under this prefix, instead of a repository. */
const PARTNER = 'org/';

function byOrg(lines: readonly UsageLine[], own: string): UsageLine[] {
  const orgs = Map.groupBy(lines, ({ name }) => (name.startsWith(PARTNER) ? name.slice(PARTNER.length) : own));
  return [...orgs].map(([name, parts]) => {
    const sumOf = (figure: 'calls' | 'promptTokens' | 'completionTokens' | 'costNanoUsd') =>
      parts.reduce((sum, part) => sum + part[figure], 0);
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

function Usage({ by, usage: { since, lines, total } }: UsageProps) {
  if (lines.length === 0) {
    return (
      <Empty title="No model calls yet.">
        Without a model, generals use offline rules. <code>mindmesh config explain model.apiKey</code> shows how to set
        one.
      </Empty>
    );
  }
  const most = Math.max(...lines.map(({ costNanoUsd }) => costNanoUsd), 1);
  return (
    <>
      <p>
        <strong>{dollars(total.costNanoUsd)}</strong> since {since} for {count(total.calls, 'call')}
      </p>
      <Table>
        <thead>
          <tr>
            <th>{GROUPS[by]}</th>
            <th class="number">Cost</th>
            <th>
              <span class="hidden">Share</span>
            </th>
            <th class="number">Calls</th>
            <th class="number">Tokens</th>
          </tr>
        </thead>
        <tbody>
          {lines.map(({ name, costNanoUsd, calls, promptTokens, completionTokens }) => (
            <tr key={name}>
              <td>{name || 'none'}</td>
              <td class="number">{dollars(costNanoUsd)}</td>
              <td>
                <meter max={most} value={costNanoUsd} aria-label={`Share of ${name || 'none'}`} />
              </td>
              <td class="number">{calls.toLocaleString('en')}</td>
              <td class="number">{(promptTokens + completionTokens).toLocaleString('en')}</td>
            </tr>
          ))}
        </tbody>
      </Table>
    </>
  );
}

/** What may be spent, by the settings of this node. */
function Budgets() {
  const asked = useAnswer('config');
  const today = new Date().toISOString().slice(0, 10);
  const { answer: month } = useAnswer('usage', { by: 'day', since: `${today.slice(0, 8)}01` });
  return (
    <>
      <h2>Budgets</h2>
      {month && (
        <p>
          Today: <strong>{dollars(month.lines.find(({ name }) => name === today)?.costNanoUsd ?? 0)}</strong> · this
          month: <strong>{dollars(month.total.costNanoUsd)}</strong>
        </p>
      )}
      <Answered asked={asked}>{(settings) => <BudgetList lines={budgetLines(settings)} />}</Answered>
    </>
  );
}

function BudgetList({ lines }: { readonly lines: readonly string[] }) {
  if (lines.length === 0) {
    return (
      <Empty title="This node has no budget.">
        Set <code>model.budgets.day.usd</code> or <code>model.budgets.month.usd</code> on every node to cap the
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
