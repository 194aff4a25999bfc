import type { Concern } from '#protocols/api/operator.ts';
import { Fix } from './fix.tsx';
import { Remedies } from './remedies.tsx';
import { State } from './state.tsx';
import { Text } from './text.tsx';

export function ConcernCard({ concern: { level, about, problem, fix, remedy, nodes } }: { readonly concern: Concern }) {
  return (
    <section class="card">
      <h2>
        <State is={level} /> <Text>{nodes ? `${about} on ${nodes.join(', ')}` : about}</Text>
      </h2>
      <p>
        <Text>{problem}</Text>
      </p>
      <p>
        <Fix>{fix}</Fix>
      </p>
      <Remedies remedy={remedy} />
    </section>
  );
}
