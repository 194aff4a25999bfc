import type { ExplainView } from '#protocols/api/operator.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import type { Display } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';

/** Renders the generals that a route names and no node offers, each with its fix. */
export function renderWaiting(waiting: ExplainView['waiting'], { paint }: Display): string {
  return waiting
    .map(({ general, cluster, reason, rule, absentOrgs = [] }) => {
      const what = `${general}${cluster === undefined ? '' : ` in ${cluster}`}`;
      const where = cluster === undefined ? 'in any cluster' : `in ${cluster}`;
      // A second opinion comes from the partner's general, so no local node can replace it.
      const partner = absentOrgs.find((org) => general.endsWith(borrowedName('', org)));
      const name = partner === undefined ? general : general.slice(0, -borrowedName('', partner).length);
      const lines = [
        `${paint.yellow('waiting')} ${sanitize(what)}: ${sanitize(formatReason(reason))}${rule === undefined ? '' : ` (rule ${sanitize(rule)})`}`,
        ...absentOrgs.map(
          (org) =>
            `  fix: run \`mindmesh status\` to see why ${sanitize(org)} is not connected. If it is connected, share ${sanitize(name)} in your orgs.yaml, and ask ${sanitize(org)} to accept it in theirs.`,
        ),
        [
          `  ${absentOrgs.length > 0 ? 'or, if the route has self in its orgs' : 'fix'}: start the general ${sanitize(where)}:`,
          `\`mindmesh run --role general --general ${sanitize(general)}\``,
          'If it is disabled, enable it on the dashboard instead.',
          'The task is then dispatched automatically.',
        ].join('\n       '),
      ];
      return (partner === undefined ? lines : lines.slice(0, -1)).join('\n');
    })
    .map((lines) => `${lines}\n`)
    .join('');
}

/** The reason is recorded and compared (`NOBODY_OFFERS`), so only its display is reworded. */
function formatReason(reason: string): string {
  return reason === 'nobody offers it' ? 'no node runs it' : reason;
}
