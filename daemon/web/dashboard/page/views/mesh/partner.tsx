import type { PartnerLine } from '#protocols/api/partners.ts';
import { formatRemainder } from '#protocols/display/quota-text.ts';
import { formatAmount, toCost } from '#protocols/work/cost.ts';
import { Facts } from '../../parts/facts.tsx';
import { Fix } from '../../parts/fix.tsx';
import { count, formatDollars, sanitizeText } from '../../parts/format.ts';
import { Heading } from '../../parts/heading.tsx';
import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { State } from '../../parts/state.tsx';
import { Text } from '../../parts/text.tsx';
import { useQuery } from '../../use-query.ts';
import { POLLED } from './peers.ts';

export function PartnerPage({ id }: { readonly id: string }) {
  return (
    <>
      <Heading parent="Mesh" place="partner" title={id} />
      <QueryResult asked={useQuery('partners', {}, POLLED)}>
        {({ partners, since, countedFrom }) => {
          const partner = partners.find(({ name }) => name === id);
          if (partner === undefined) return <Empty title="This partner is not listed in the orgs.yaml of this node." />;
          const { connected, problem, fix, lent, borrowed } = partner;
          return (
            <>
              <p>
                <State is={connected ? 'connected' : 'not connected'} /> {problem && <Text>{problem}</Text>}
              </p>
              {fix && (
                <p>
                  <Fix>{fix}</Fix>
                </p>
              )}
              <Direction title={`Our work for ${id}`} work={lent} />
              <Direction title={`Work of ${id} for us`} work={borrowed} />
              <p class="quiet">
                Since {countedFrom === undefined ? since : new Date(countedFrom).toLocaleString('en')}. The organisation
                that does the work pays. Quotas reset at midnight UTC.
              </p>
            </>
          );
        }}
      </QueryResult>
    </>
  );
}

function Direction({ title, work }: { readonly title: string; readonly work: PartnerLine['lent'] }) {
  const { tasks, open, tokens, usd, quota, quotaProblem } = work;
  return (
    <section class="card">
      <h2>{title}</h2>
      <Facts
        rows={[
          ['Tasks', `${tasks}${open > 0 ? ` (${open} open)` : ''}`],
          ['Cost', `${formatAmount(toCost(tokens, usd * 1e9), formatDollars)} for ${count(tokens, 'token')}`],
          ['Quota left today', quota && formatRemainder(quota)],
          ['Blocked', quotaProblem && sanitizeText(quotaProblem)],
        ]}
      />
    </section>
  );
}
