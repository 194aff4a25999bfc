import { formatCommand } from '#protocols/display/event-text.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { parseForgeCommand } from '#protocols/work/thread-command.ts';

/** Returns the display title of an event: the title of its subject, or the first line of its text. */
export function getEventTitle({ data, type, actor }: Pick<MeshEvent, 'data' | 'type' | 'actor'>): string {
  const command = parseForgeCommand({ data, type });
  if (command !== undefined) return formatCommand(command.name, actor);
  const title =
    data.question?.text ??
    data.pullRequest?.title ??
    data.issue?.title ??
    data.release?.name ??
    data.push?.commits.at(-1)?.message ??
    data.check?.name ??
    data.alert?.name ??
    data.deployment?.environment ??
    data.comment?.body ??
    (data.run?.kind === 'code' ? data.run.spec.issue?.title : undefined) ??
    data.facts?.title;
  return String(title ?? '').split('\n', 1)[0] || type;
}
