import type { Concern } from '#protocols/api/operator.ts';
import type { PeerId } from '#protocols/ids.ts';
import type { RetentionHold } from '#roles/replica/retention/holds.ts';
import type { WaitingItem } from '#roles/replica/retention/verdicts.ts';
import { type ConcernFacts, warning } from './concern.ts';

/** One concern for each cause, however many logs it blocks. */
export function checkRetentionHolds({ retentionHolds = [], members }: ConcernFacts): Concern[] {
  const nameOf = (peer: PeerId) => members.find((member) => member.peer === peer)?.presence.card.name ?? peer;
  const formatNames = (peers: readonly PeerId[] = []) => peers.map(nameOf).sort().join(', ');
  return [...Map.groupBy(retentionHolds, ({ by }) => by).values()].flatMap(([hold]) => {
    if (hold === undefined) return [];
    const [cause, fix] = explainHold(hold, formatNames);
    const remedy =
      hold.by !== 'peers' && hold.item.kind === 'dead-letter'
        ? { action: 'resolve-dead-letter', target: hold.item.eventId }
        : undefined;
    return [warning('log', `retention is blocked, so the store keeps growing: ${cause}`, fix, remedy)];
  });
}

function explainHold(
  hold: RetentionHold,
  formatNames: (peers?: readonly PeerId[]) => string,
): readonly [cause: string, fix: string] {
  if (hold.by === 'peers') {
    const names = formatNames(hold.peers);
    return [
      `old records have not reached ${names}`,
      `Start ${names}, or fix the connection. A node that has not replicated for a day no longer blocks retention.`,
    ];
  }
  const [item, resolution] = describeItem(hold.item);
  if (hold.by === 'refusal') {
    return [
      `${item} is pending, and this node cannot copy its records: ${hold.problem}`,
      `To unblock retention, ${resolution}.`,
    ];
  }
  const fix = `Start an orchestrator, or fix the connection to the other nodes, or ${resolution}.`;
  return [`${item} is pending, and this node is cut off from its peers or from every orchestrator`, fix];
}

/** Returns the item's name, and how a person resolves it. */
function describeItem(item: WaitingItem): readonly [name: string, resolution: string] {
  switch (item.kind) {
    case 'open-event':
      return [
        `event ${item.eventId}`,
        `resolve the event: \`mindmesh explain ${item.eventId}\` shows what it is waiting for`,
      ];
    case 'dead-letter':
      return [
        `a dead-lettered task of event ${item.eventId}`,
        `run \`mindmesh dlq retry ${item.eventId}\` or \`mindmesh dlq drop ${item.eventId}\``,
      ];
    case 'conversation':
      return [`the conversation on ${item.subject}`, 'close the issue'];
    case 'open-subject':
      return [item.subject, 'close the pull request or resolve the alert'];
    case 'row':
      return [item.name, 'start an orchestrator, which copies it'];
  }
}
