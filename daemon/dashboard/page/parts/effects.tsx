import type { EffectView } from '../../../../protocols/api/operator.ts';
import { Link } from './link.tsx';
import { State } from './state.tsx';
import { Text } from './text.tsx';
import { Ago } from './time.tsx';

/** What was written outside the mesh. */
export function Effects({ effects }: { readonly effects: readonly EffectView[] }) {
  return (
    <ul class="plain">
      {effects.map(({ key, kind, target, ref, doneAt }) => (
        <li key={key}>
          <Link to={ref?.url}>{kind}</Link> on <Text>{formatTarget(target)}</Text>{' '}
          {doneAt === undefined ? <State is="waiting" /> : <Ago at={doneAt} />}
        </li>
      ))}
    </ul>
  );
}

function formatTarget(target: EffectView['target']): string {
  const { repository, number } = target;
  return repository !== undefined && number !== undefined ? `${repository}#${number}` : Object.values(target).join(' ');
}
