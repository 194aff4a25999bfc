import { plural } from '#lib/plural.ts';
import type { PartnerLine, PartnersView } from '#protocols/api/partners.ts';
import { formatRemainder } from '#protocols/display/quota-text.ts';
import { formatUsd } from '#protocols/work/cost.ts';
import { optionalRow, renderFacts } from '../../output/facts.ts';
import { formatTimestamp } from '../../output/humanize.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';

type Row = readonly [label: string, value: string];

export const partnersRendering: Rendering<PartnersView> = {
  names: ({ partners }) => partners.map(({ name }) => name),
  table: ({ since, partners, countedFrom }, display) => {
    if (partners.length === 0) return 'No partners are listed in this node’s orgs.yaml. See docs/organisations.md.\n';
    const start = countedFrom === undefined ? since : `${formatTimestamp(countedFrom)} (too many events before that)`;
    const footer = `Tasks since ${start}, with their cost to the org that ran them. Quotas reset at midnight UTC.\n`;
    return [...partners.map((line) => renderPartner(line, display)), footer].join('\n');
  },
};

function renderPartner({ name, connected, problem, fix, lent, borrowed }: PartnerLine, display: Display): string {
  const { paint } = display;
  const rows: Row[] = [
    ...optionalRow('why', problem),
    ...optionalRow('fix', fix),
    ...listDirection('lent', lent),
    ...listDirection('borrowed', borrowed),
  ];
  const state = connected ? paint.green('connected') : paint.red('not connected');
  return `${paint.bold(sanitize(name))}: ${state}\n${renderFacts(rows, display)}`;
}

function listDirection(label: string, { tasks, open, tokens, usd, quota, quotaProblem }: PartnerLine['lent']): Row[] {
  const count = `${plural(tasks, 'task')}${open === 0 ? '' : ` (${open} open)`}`;
  return [
    [label, tasks + open === 0 ? 'nothing' : `${count}, ${tokens} tokens, ${formatUsd(usd)}`],
    ...(quota === undefined ? [] : [[label, `remaining today: ${formatRemainder(quota)}`] as const]),
    ...(quotaProblem === undefined ? [] : [[label, `blocked: ${quotaProblem}`] as const]),
  ];
}
