import type { NodeCard } from '#protocols/presence.ts';
import { deriveEquipment, meetsNeed, parseForge } from '#protocols/work/capabilities.ts';
import type { ForgeCommand } from '#protocols/work/thread-command.ts';
import { matchesRepository } from '../text/patterns/glob.ts';

/** Applies `alerts.issues` to the repository that an alert names. */
export function chooseIssueRepository(
  { repositories = [], fallback }: { readonly repositories?: readonly string[]; readonly fallback?: string } = {},
  named: string | undefined,
): string | undefined {
  return named !== undefined && repositories.some((pattern) => matchesRepository(pattern, named)) ? named : fallback;
}

/** Whether a node's credential, `effects` and `alerts` allow a command. */
export function canRunCommand(
  card: NodeCard,
  { name, repository }: Pick<ForgeCommand, 'name' | 'repository'>,
): boolean {
  if (!meetsNeed(deriveEquipment(card), 'forge', parseForge(repository))) return false;
  if (name === 'issue') return chooseIssueRepository(card.alertIssues, repository) === repository;
  const { effects = [], servesCode = [] } = card;
  return effects.includes('pullRequests') && servesCode.some((pattern) => matchesRepository(pattern, repository));
}
