import type { MeshEvent } from '#protocols/events/event.ts';

export interface TextPart {
  /** Field of the text, as findings name it. */
  readonly where: string;
  readonly text: string;
}

/** Returns every text that a person wrote in the event, with its field. */
export function collectTexts({ data }: MeshEvent): TextPart[] {
  const { pullRequest, issue, comment, review, push, check, deployment, release, alert, facts } = data;
  const parts: readonly (readonly [string, string | undefined])[] = [
    ['title', pullRequest?.title ?? issue?.title],
    ['description', pullRequest?.body ?? issue?.body],
    ['branch name', pullRequest?.head.ref],
    ['comment', comment?.body],
    ['review', review?.body],
    ...(push?.commits ?? []).map(({ id, message }) => [`commit ${shortSha(id)}`, message] as const),
    ['check summary', check?.summary],
    ['deployment description', deployment?.description],
    ['release name', release?.name],
    ['release notes', release?.body],
    ['alert', alert && `${alert.name} ${alert.summary}`],
    ...Object.entries(facts ?? {}).map(
      ([name, value]) => [name, typeof value === 'string' ? value : undefined] as const,
    ),
  ];
  return parts.flatMap(([where, text]) => (text === undefined || text.trim() === '' ? [] : [{ where, text }]));
}

export function shortSha(sha: string): string {
  return sha.slice(0, 7);
}
