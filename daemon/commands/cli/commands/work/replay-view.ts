import type { ReplayView } from '#protocols/api/work.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { routeTestRendering } from './routes-test-view.ts';

/** The new event, or where it would go. */
export const replayedRendering: Rendering<ReplayView> = {
  names: ({ eventId, causationid }) => [eventId ?? causationid],
  table: ({ eventId, causationid, to, route }, display) => {
    const whom = to === undefined ? '' : ` for ${sanitize(to)}`;
    const head =
      eventId === undefined
        ? `${display.paint.yellow('nothing was sent')}: a replay of ${sanitize(causationid)}${whom} would be routed as follows\n`
        : `${sanitize(eventId)} replays ${sanitize(causationid)}${whom}\n  next: \`mindmesh explain ${sanitize(eventId)}\`\n`;
    return route === undefined || eventId !== undefined ? head : `${head}\n${routeTestRendering.table(route, display)}`;
  },
};
