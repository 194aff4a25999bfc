import type { ExplainView } from '../../../protocols/api/operator.ts';
import { borrowedName } from '../../../protocols/orgs/lent-work.ts';
import type { Display } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';

/** Renders the generals that a route names and no node offers, each with its fix. */
export function renderWaiting(waiting: ExplainView['waiting'], { paint }: Display): string {
  return waiting
    .map(({ general, cluster, reason, rule, absentOrgs = [] }) => {
      const what = `${general}${cluster === undefined ? '' : ` in ${cluster}`}`;
      const where = cluster === undefined ? 'in any cluster' : `in ${cluster}`;
      // The general of a second opinion is that of the partner, and no node here can replace it.
      const partner = absentOrgs.find((org) => general.endsWith(borrowedName('', org)));
      const name = partner === undefined ? general : general.slice(0, -borrowedName('', partner).length);
      const lines = [
        `${paint.yellow('waiting')} ${sanitize(what)}: ${sanitize(reason)}${rule === undefined ? '' : ` (rule ${sanitize(rule)})`}`,
        ...absentOrgs.map(
          (org) =>
            `  fix: \`mindmesh status\` shows why ${sanitize(org)} is not connected. If it is, orgs.yaml must share ${sanitize(name)} here, and accept it at ${sanitize(org)}.`,
        ),
        `  ${absentOrgs.length > 0 ? 'or, if the route has self in its orgs' : 'fix'}: start a node ${sanitize(where)} that offers it (\`mindmesh run --role general --general ${sanitize(general)}\`) or set it to active; the task is then dispatched automatically.`,
      ];
      return (partner === undefined ? lines : lines.slice(0, -1)).join('\n');
    })
    .map((lines) => `${lines}\n`)
    .join('');
}
