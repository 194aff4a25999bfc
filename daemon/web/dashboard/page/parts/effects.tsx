import type { EffectView } from '#protocols/api/operator.ts';
import { describeEffect } from '#protocols/display/effect-text.ts';
import { sanitizeText } from './format.ts';
import { Link } from './link.tsx';
import { State } from './state.tsx';
import { Ago } from './time.tsx';

/** Lists what was written outside the mesh. */
export function Effects({ effects }: { readonly effects: readonly EffectView[] }) {
  return (
    <ul class="plain">
      {effects.map(({ key, kind, target, ref, doneAt }) => (
        <li key={key}>
          <bdi>
            <Link to={ref?.url}>{sanitizeText(describeEffect({ kind, target, ref }))}</Link>
          </bdi>{' '}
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
