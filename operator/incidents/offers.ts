import { hasCode } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { EventId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { parseForgeCommand, parseOpened, THREAD_COMMANDS, type ThreadCommand } from '#protocols/work/thread-command.ts';
import { isFiringAlert } from '#roles/policy/alerts.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';
import type { AskParts } from '../asking/ask.ts';
import { buildCommandId, createCommandEvent } from './commands.ts';

/** Returns the commands that would do something for an incident now, and those that the API or Slack has sent to the forge. */
export async function loadCommands(
  alert: MeshEvent,
  histories: readonly EventHistory[],
  self: NodeCard,
  parts: AskParts,
): Promise<{ readonly offered: ThreadCommand[]; readonly sent: EventId[] }> {
  const since = Math.min(...histories.map(({ receivedAt = 0 }) => receivedAt));
  const prefixes = (['revert', 'issue'] as const).flatMap((name) =>
    [true, false].map((isFromChat) => buildCommandId(name, '', isFromChat)),
  );
  const rows = (await Array.fromAsync(prefixes, (prefix) => rangeRows(parts.tables, 'ids', { prefix }))).flat();
  const [sent, spent] = [[] as EventId[], new Set<string>()];
  for (const [id] of rows.filter(([, { at }]) => at >= since)) {
    const { eventId, event, tasks, settled } = await loadEventHistory(id as EventId, parts);
    const command = event && parseForgeCommand(event);
    if (command === undefined || !histories.some((each) => each.eventId === command.eventId)) continue;
    sent.push(eventId);
    if (settled === undefined || tasks.some(({ done }) => done && parseOpened(done.result))) spent.add(command.name);
  }
  const effects = histories.flatMap(({ tasks }) => tasks.flatMap((task) => task.effects));
  if (effects.some(({ kind, done }) => kind === 'issue' && done)) spent.add('issue');

  const offered: ThreadCommand[] = [];
  for (const name of THREAD_COMMANDS.filter((each) => isFiringAlert(alert) && !spent.has(each))) {
    try {
      await createCommandEvent({ name, unique: 'trial', histories }, alert, self, parts);
      offered.push(name);
    } catch (error) {
      if (!hasCode(error, 'command-refused')) throw error;
    }
  }
  return { offered, sent };
}
