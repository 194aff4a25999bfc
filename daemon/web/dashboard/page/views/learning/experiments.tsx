import type { Experiment, ExperimentNote, ExperimentsView, VariantLine } from '#protocols/api/experiments.ts';
import { formatComparison } from '#protocols/display/experiment-text.ts';
import { Facts } from '../../parts/facts.tsx';
import { Fix } from '../../parts/fix.tsx';
import { formatElapsed } from '../../parts/format.ts';
import { Empty } from '../../parts/query-result.tsx';
import { State } from '../../parts/state.tsx';
import { renderNumberHeader, Table } from '../../parts/table.tsx';
import { Ago } from '../../parts/time.tsx';

export function Experiments({ view: { since, needed, experiments, notes } }: { readonly view: ExperimentsView }) {
  if (experiments.length === 0)
    return (
      <Empty title={`No experiments since ${since}.`}>
        Add <code>variants</code> to a route to compare generals or models.
      </Empty>
    );
  return (
    <>
      {experiments.map((each) => (
        <ExperimentCard key={each.route + each.design} experiment={each} needed={needed} />
      ))}
      <Notes notes={notes} />
    </>
  );
}

function ExperimentCard({ experiment, needed }: { readonly experiment: Experiment; readonly needed: number }) {
  const { route, from, variants, notes } = experiment;
  const [base, ...others] = variants;
  return (
    <section class="card">
      <h3>Route {route}</h3>
      <p class="quiet">
        {from === undefined ? (
          'No pull requests or issues yet.'
        ) : (
          <>
            Started <Ago at={from} />.
          </>
        )}
      </p>
      <Facts rows={variants.map((variant) => [variant.name, describeVariant(variant)])} />
      {base &&
        from !== undefined &&
        others.map((other) => <Comparison key={other.name} base={base} other={other} needed={needed} />)}
      <Notes notes={notes} />
    </section>
  );
}

function describeVariant({ generals, model, subjects, open, leftOut }: VariantLine): string {
  const counts = [`${subjects} assigned`, open > 0 && `${open} open`, leftOut > 0 && `${leftOut} excluded`];
  return [generals && (generals.join(', ') || 'no generals'), model, ...counts].filter(Boolean).join(' · ');
}

interface ComparisonProps {
  readonly base: VariantLine;
  readonly other: VariantLine;
  readonly needed: number;
}

function Comparison({ base, other, needed }: ComparisonProps) {
  return (
    <Table columns={['Measure', ...[base.name, other.name, 'Difference', 'Verdict'].map(renderNumberHeader)]}>
      {formatComparison(base, other, needed, formatElapsed).map((row) => (
        <tr key={row.measure}>
          <td>{row.measure}</td>
          <td class="number">{row.base || '–'}</td>
          <td class="number">{row.other || '–'}</td>
          <td class="number">{row.difference || '–'}</td>
          <td class="number">
            <State is={row.verdict} />
          </td>
        </tr>
      ))}
    </Table>
  );
}

function Notes({ notes }: { readonly notes: readonly ExperimentNote[] }) {
  return notes.map(({ problem, fix }) => (
    <p key={problem} class="banner">
      {problem}. <Fix>{fix}</Fix>
    </p>
  ));
}
