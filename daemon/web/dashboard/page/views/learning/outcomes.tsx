import type { OutcomeLine, OutcomesView } from '#protocols/api/outcomes.ts';
import { countGrade } from '#protocols/display/proof-text.ts';
import { Empty } from '../../parts/query-result.tsx';
import { renderNumberHeader, Table } from '../../parts/table.tsx';
import { buildHref } from '../../router.ts';

type Columns = Readonly<Record<string, (line: OutcomeLine) => number | undefined>>;

const OUTCOME_COLUMNS: Columns = {
  Posted: ({ posted }) => posted,
  Fixed: ({ fixed }) => fixed,
  Resolved: ({ resolved }) => resolved,
  Objected: ({ objected }) => objected,
  Withdrawn: ({ withdrawn }) => withdrawn,
};

const PROOF_COLUMNS: Columns = {
  Reproduced: (line) => countGrade('reproduced', line),
  Observed: (line) => countGrade('observed', line),
  'Not reproduced': (line) => countGrade('not-reproduced', line),
  'Could not be run': (line) => countGrade('not-run', line),
};

export function Outcomes({ view: { since, lines } }: { readonly view: OutcomesView }) {
  if (lines.length === 0) return <Empty title={`No findings since ${since}.`} />;
  const proved = lines.filter(({ proofs }) => proofs !== undefined);
  return (
    <>
      <Counts lines={lines} columns={OUTCOME_COLUMNS} />
      {proved.length > 0 && (
        <>
          <h2>Proofs of findings</h2>
          <Counts lines={proved} columns={PROOF_COLUMNS} />
        </>
      )}
    </>
  );
}

function Counts({ lines, columns }: { readonly lines: readonly OutcomeLine[]; readonly columns: Columns }) {
  return (
    <Table columns={['Last 30 days', ...Object.keys(columns).map(renderNumberHeader)]}>
      {lines.map((line) => (
        <tr key={line.name}>
          <td>{line.name ? <a href={buildHref('generals', line.name)}>{line.name}</a> : 'unknown general'}</td>
          {Object.entries(columns).map(([title, count]) => (
            <td key={title} class="number">
              {count(line)}
            </td>
          ))}
        </tr>
      ))}
    </Table>
  );
}
