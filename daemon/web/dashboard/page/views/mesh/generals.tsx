import type { GeneralView } from '#protocols/api/operator.ts';
import { countUsableReplicas, describeIdleReplicas } from '#protocols/display/capability-text.ts';
import { formatGeneralSource, hasOwnGenerals } from '#protocols/display/set-text.ts';
import { setGeneralEnabled } from '../../actions.ts';
import { ActionButton } from '../../parts/action-button.tsx';
import { State } from '../../parts/state.tsx';
import { renderHiddenHeader, Table } from '../../parts/table.tsx';
import { Text } from '../../parts/text.tsx';
import { buildHref } from '../../router.ts';

/** One row for each general and cluster. */
export function Generals({ generals }: { readonly generals: readonly GeneralView[] }) {
  return (
    <>
      <Table columns={['General', 'Cluster', 'State', 'Load', 'Nodes', renderHiddenHeader('Actions')]}>
        {generals.map((general) => (
          <General key={`${general.cluster} ${general.name}`} general={general} />
        ))}
      </Table>
      {describeIdleReplicas(generals).map((note) => (
        <p key={note} class="quiet">
          <Text>{note}</Text>
        </p>
      ))}
    </>
  );
}

function General({ general }: { readonly general: GeneralView }) {
  const { name, cluster, status, current_load: load, max_load: maxLoad } = general;
  const isOff = general.isSwitchedOff === true;
  const hasNoNode = status === 'inactive' && !isOff;
  const toggle = () => setGeneralEnabled(general, isOff);
  return (
    <tr>
      <td>
        <a href={buildHref('generals', name)}>{name}</a>
        {hasOwnGenerals([general]) && <div class="quiet">{formatGeneralSource(general)}</div>}
        {general.service && <div class="quiet">answered by the service {general.service}</div>}
      </td>
      <td>{cluster}</td>
      <td>
        <State is={status} />
      </td>
      <td>
        {load} of {maxLoad}
      </td>
      <td>{countUsableReplicas(general)}</td>
      <td>
        {hasNoNode ? (
          <span class="quiet">No node is available</span>
        ) : (
          <ActionButton
            run={toggle}
            {...(!isOff && { confirm: `${name} in ${cluster} gets no new tasks until you enable it again.` })}
          >
            {isOff ? 'Enable' : 'Disable'}
          </ActionButton>
        )}
      </td>
    </tr>
  );
}
