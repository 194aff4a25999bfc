import { formatUsageCost } from '#protocols/display/usage-text.ts';
import { Facts } from '../../parts/facts.tsx';
import { count, formatDollars } from '../../parts/format.ts';
import { Heading } from '../../parts/heading.tsx';
import { OpenTasks } from '../../parts/open-tasks.tsx';
import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { useQuery } from '../../use-query.ts';
import { RoutesTo } from '../routes.tsx';
import { Generals } from './generals.tsx';
import { MAX_TILES, NodeTiles } from './node-tiles.tsx';
import { POLLED } from './peers.ts';

export function GeneralPage({ id }: { readonly id: string }) {
  const generals = useQuery('generals', undefined, POLLED);
  const offers = (generals.answer ?? []).filter(({ name }) => name === id);
  const nodes = (useQuery('peers', undefined, POLLED).answer ?? []).filter((peer) => peer.generals.includes(id));
  return (
    <>
      <Heading parent="Mesh" place="general" title={id} />
      <p class="quiet">{[...new Set(offers.flatMap(({ specialization }) => specialization))].join(', ')}</p>
      <Figures general={id} />
      <h2>Where it runs</h2>
      <NodeTiles nodes={nodes} isDense={nodes.length > MAX_TILES} />
      <QueryResult asked={generals}>
        {() => (offers.length > 0 ? <Generals generals={offers} /> : <Empty title="No node runs this general." />)}
      </QueryResult>
      <h2>Tasks</h2>
      <OpenTasks general={id} />
      <h2>What it gets</h2>
      <RoutesTo general={id} />
    </>
  );
}

function Figures({ general }: { readonly general: string }) {
  const usage = useQuery('usage', { by: 'general' });
  const spent = usage.answer?.lines.find(({ name }) => name === general);
  const remarks = useQuery('outcomes', { by: 'general' }, POLLED).answer?.lines.find(({ name }) => name === general);
  return (
    <section class="card">
      <h2>Last 30 days</h2>
      <QueryResult asked={usage}>
        {() => (
          <Facts
            rows={[
              [
                'Cost',
                spent
                  ? `${formatUsageCost(spent, formatDollars)} for ${count(spent.calls, 'model call')}`
                  : 'no model calls',
              ],
              [
                'Findings',
                remarks && `${remarks.posted} posted, ${remarks.fixed} fixed, ${remarks.objected} objected to`,
              ],
            ]}
          />
        )}
      </QueryResult>
    </section>
  );
}
