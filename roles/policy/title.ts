import type { MeshEvent } from '#protocols/events/event.ts';

/** Returns the display title of an event: the title of its subject, or the first line of its text. */
export function getEventTitle({ data, type }: Pick<MeshEvent, 'data' | 'type'>): string {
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
