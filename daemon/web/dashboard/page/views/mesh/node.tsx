import type { PeerView, StatusView } from '#protocols/api/operator.ts';
import { formatBuild } from '#protocols/build.ts';
import { describeExclusions, formatEquipment } from '#protocols/display/capability-text.ts';
import { ConcernCard } from '../../parts/concern-card.tsx';
import { Facts } from '../../parts/facts.tsx';
import { sanitizeText } from '../../parts/format.ts';
import { Heading } from '../../parts/heading.tsx';
import { OpenTasks } from '../../parts/open-tasks.tsx';
import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { State } from '../../parts/state.tsx';
import { Text } from '../../parts/text.tsx';
import { buildHref } from '../../router.ts';
import { useQuery } from '../../use-query.ts';
import { describeLink, describeLoad, getPeerState, POLLED } from './peers.ts';

export function NodePage({ id }: { readonly id: string }) {
  const peers = useQuery('peers', undefined, POLLED);
  const node = peers.answer?.find(({ peer }) => peer === id);
  return (
    <>
      <Heading parent="Mesh" place="node" title={node?.name ?? 'Node'} />
      <QueryResult asked={peers}>
        {() => (node ? <NodeDetails node={node} /> : <Empty title="Node not found. It may have left the mesh." />)}
      </QueryResult>
    </>
  );
}

function NodeDetails({ node }: { readonly node: PeerView }) {
  const { peer, org, cluster, region, roles, generals, address, credential } = node;
  const validity = credential?.endsAt && `valid until ${new Date(credential.endsAt).toLocaleString('en')}`;
  return (
    <>
      <section class="card">
        <Facts
          rows={[
            ['State', <State key="state" is={getPeerState(node)} />],
            ['Roles', roles.join(', ')],
            ['Location', sanitizeText(cluster ? `${org}, cluster ${cluster}, region ${region}` : org)],
            ...listEquipmentRows(node),
            ['Load', describeLoad([node])],
            ['Link', sanitizeText(describeLink(node))],
            ['Address', address],
            ['Credential', credential?.problem ?? validity],
            ['Build', formatBuild(node)],
            ['Peer id', peer],
          ]}
        />
        {describeExclusions([node]).map((note) => (
          <p key={note}>
            <Text>{note}</Text>
          </p>
        ))}
      </section>
      <QueryResult asked={useQuery('status', undefined, POLLED)}>
        {(status) => <NodeHealth node={node} status={status} />}
      </QueryResult>
      {generals.length > 0 && (
        <>
          <h2>Generals</h2>
          <p class="tabs">
            {generals.map((name) => (
              <a key={name} href={buildHref('generals', name)}>
                {name}
              </a>
            ))}
          </p>
          <h2>Tasks</h2>
          <OpenTasks peer={peer} />
        </>
      )}
    </>
  );
}

/** A node without generals announces only its forges. */
function listEquipmentRows({ roles, capabilities }: PeerView): (readonly [string, string])[] {
  if (capabilities === undefined) return [];
  const { model, forges, sandbox, tools } = formatEquipment(capabilities, true);
  const rows = roles.includes('general')
    ? { Model: model, Forges: forges, Sandbox: sandbox, Tools: tools }
    : { Forges: forges };
  return Object.entries(rows).map(([label, text]) => [label, sanitizeText(text)]);
}

function NodeHealth({ node: { name, self, live }, status }: { readonly node: PeerView; readonly status: StatusView }) {
  if (!live || status.unreported?.includes(name)) return <p>The health of this node is unknown.</p>;
  const concerns = status.concerns.filter(({ nodes }) => nodes?.includes(name) ?? self);
  if (concerns.length === 0) return <p class="quiet">This node reports no problems.</p>;
  return concerns.map((concern) => <ConcernCard key={concern.about + concern.problem} concern={concern} />);
}
