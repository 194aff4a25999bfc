import type { OutcomesView } from '../../../../../protocols/api/outcomes.ts';
import { Empty } from '../../parts/query-result.tsx';
import { Table } from '../../parts/table.tsx';
import { buildHref } from '../../router.ts';

const COLUMNS = [
  ['posted', 'Posted'],
  ['fixed', 'Fixed'],
  ['resolved', 'Resolved'],
  ['objected', 'Objected'],
  ['withdrawn', 'Withdrawn'],
] as const;

export function Outcomes({ view: { since, lines } }: { readonly view: OutcomesView }) {
  if (lines.length === 0) return <Empty title={`No remarks since ${since}.`} />;
  return (
    <Table>
      <thead>
        <tr>
          <th>Last 30 days</th>
          {COLUMNS.map(([key, title]) => (
            <th key={key} class="number">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {lines.map((line) => (
          <tr key={line.name}>
            <td>{line.name ? <a href={buildHref('generals', line.name)}>{line.name}</a> : 'unknown general'}</td>
            {COLUMNS.map(([key]) => (
              <td key={key} class="number">
                {line[key]}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
