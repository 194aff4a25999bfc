import type { EffectView } from '../../../../protocols/api/operator.ts';
import { Link } from './link.tsx';
import { State } from './state.tsx';
import { Text } from './text.tsx';
import { Ago } from './time.tsx';

/** Lists what was written outside the mesh. */
export function Effects({ effects }: { readonly effects: readonly EffectView[] }) {
  return (
    <ul class="plain">
      {effects.map(({ key, kind, target, ref, doneAt }) => (
        <li key={key}>
          <Link to={ref?.url}>{kind}</Link> on <Text>{formatTarget(target)}</Text>{' '}
          {doneAt === undefined ? (
            <State is="waiting" />
          ) : (
            <span class="quiet">
              · <Ago at={doneAt} />
            </span>
          )}
        </li>
      ))}
    </ul>
  );
}

function formatTarget(target: EffectView['target']): string {
  const { repository, number } = target;
  if (repository !== undefined && number !== undefined) return `${repository}#${number}`;
  return Object.values(target)
    .join(' ')
    .replace(/\b[0-9a-f]{40}\b/, (commit) => commit.slice(0, 7));
}
