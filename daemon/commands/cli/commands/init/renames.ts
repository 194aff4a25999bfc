import { repositoryKey } from '#protocols/repositories/repository-pattern.ts';
import type { InitContext } from './context.ts';
import { type ForgePlan, toMeshNames } from './forge-plan.ts';

/**
 * Returns the plan with the current names of its repositories. A forge redirects reads from an old name, but not all
 * writes, and its webhooks have the new one.
 * @param names as the forge reports them, in the order of the plan
 */
export async function followRenames(
  context: InitContext,
  plan: ForgePlan,
  names: readonly string[],
): Promise<ForgePlan> {
  const repositories = plan.repositories.map((old, i) => {
    const name = names[i] ?? old;
    if (repositoryKey(name) === repositoryKey(old)) return old;
    context.checklist.warn(`${old} was renamed to ${name}: using the new name`);
    return name;
  });
  if (repositories.every((name, i) => name === plan.repositories[i])) return plan;
  const [before, after] = [toMeshNames(plan).map(repositoryKey), toMeshNames({ ...plan, repositories })];
  const polled = [...(await context.files.load()).settings.ingest.poll.repositories, ...(plan.polls ? after : [])];
  const renamed = polled.map((name) => after[before.indexOf(repositoryKey(name))] ?? name);
  return {
    ...plan,
    repositories: withoutRepeats(repositories),
    changes: { ...plan.changes, ...(polled.length > 0 && { 'ingest.poll.repositories': withoutRepeats(renamed) }) },
  };
}

function withoutRepeats(names: readonly string[]): string[] {
  return [...new Map(names.map((name) => [repositoryKey(name), name])).values()];
}
