import type { RouteTestView } from '#protocols/api/operator.ts';
import { formatSetStamp } from '#protocols/definitions/set-stamp.ts';
import { describeLearning } from '#protocols/display/learning-text.ts';
import { optionalRow, renderFacts } from '../../output/facts.ts';
import { indent, narrowDisplay } from '../../output/indent.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { renderCandidateTable } from '../../views/candidates.ts';
import { renderWaiting } from '../../views/waiting.ts';
import { renderRouteWarnings } from './routes-view.ts';

/** Where an event would go, and why. */
export const routeTestRendering: Rendering<RouteTestView> = {
  names: ({ slots }) => slots.map(({ slot }) => slot),
  table: (view, display) =>
    [
      renderFacts(
        [
          ['kind', view.kind],
          ['subject', view.subject],
          ...optionalRow('orchestrator', view.orchestrator),
          ['rules', view.rules.join(', ')],
          ...optionalRow('definitions', view.definitions && formatSetStamp(view.definitions)),
          ...describeLearning(view),
          ['strategy', view.strategy],
        ],
        display,
        '',
      ),
      ...view.slots.map((slot) => renderSlot(slot, view.names ?? {}, display)),
      renderWaiting(view.waiting, display),
      renderRouteWarnings(view.concerns ?? [], display),
    ]
      .filter((part) => part !== '')
      .join('\n'),
};

type Slot = RouteTestView['slots'][number];

function renderSlot(
  { slot, rule, strategy, candidates }: Slot,
  names: Readonly<Record<string, string>>,
  display: Display,
): string {
  const why = [rule && `rule ${rule}`, strategy].filter(Boolean).join(', ');
  const head = `${display.paint.bold(sanitize(slot))}${why === '' ? '' : ` (${sanitize(why)})`}`;
  return `${head}\n${indent(renderCandidateTable(candidates, names, narrowDisplay(display)))}`;
}
