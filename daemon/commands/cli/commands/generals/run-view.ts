import { plural } from '#lib/plural.ts';
import type { StartedGeneral } from '#protocols/api/run-general.ts';
import { MAX_CAMPAIGN_REPOSITORIES } from '#protocols/work/campaign.ts';
import type { Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';

export const startedRendering: Rendering<StartedGeneral> = {
  names: ({ eventId }) => [eventId],
  table: ({ eventId, general, repositories, paused = [], omitted, caveat }) => {
    const count = (number: number) => plural(number, 'repository', 'repositories');
    const lines = [
      `Started ${general}${repositories ? ` on ${count(repositories.length - paused.length)}` : ''}.`,
      paused.length > 0 && `Paused, and so skipped: ${count(paused.length)}.`,
      omitted && `Omitted ${count(omitted)} beyond the limit of ${MAX_CAMPAIGN_REPOSITORIES}.`,
      caveat,
      `See the progress: mindmesh explain ${eventId}`,
    ];
    return lines.map((line) => (line ? `${sanitize(line)}\n` : '')).join('');
  },
};
