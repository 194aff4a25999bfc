import type { MeshEvent } from '../events/event.ts';

/**
 * Returns whether an event belongs to the repository that people call `name`. After a rename, `repository` has the new
 * name and `subject` the old one.
 */
export function belongsToRepository(
  { repository, subject }: { readonly repository: string; readonly subject: string },
  name: string,
): boolean {
  return repository === name || parseSubjectSuffix(subject, name) !== undefined;
}

/**
 * Returns what follows the name in `<name>#7`, `<name>@<ref>` or `<name>/<alert>`; undefined if the subject belongs to
 * another repository.
 */
export function parseSubjectSuffix(subject: string, name: string): string | undefined {
  const suffix = subject.startsWith(name) ? subject.slice(name.length) : undefined;
  return suffix === '' || (suffix !== undefined && '#@/'.includes(suffix.charAt(0))) ? suffix : undefined;
}

/** Returns the subject of an event with the current name of its repository, for display. */
export function formatCurrentSubject({
  subject,
  repository,
  data: { knownAs },
}: Pick<MeshEvent, 'subject' | 'repository' | 'data'>): string {
  const suffix = knownAs === undefined ? undefined : parseSubjectSuffix(subject, knownAs);
  return suffix === undefined ? subject : repository + suffix;
}

/** Splits `owner/name#7`; undefined if the subject is not an issue or a pull request. */
export function parseIssueSubject(
  subject: string,
): { readonly repository: string; readonly number: number } | undefined {
  const [, repository, number] = /^(.*)#(\d+)$/s.exec(subject) ?? [];
  return repository === undefined ? undefined : { repository, number: Number(number) };
}
