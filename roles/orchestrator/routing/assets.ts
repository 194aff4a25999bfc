import type { NodeCard } from '#protocols/presence.ts';
import { deriveEquipment, type Equipment } from '#protocols/work/capabilities.ts';

/** What a node has (W13). */
export interface Assets extends Equipment, Pick<NodeCard, 'waives' | 'answersQuestions' | 'writesIssues'> {}

const FLAGS = [
  'answersQuestions',
  'writesIssues',
  'waives',
  'hasModel',
  'hasSandbox',
  'hasProofSandbox',
  'writesChecks',
] as const;

export function readAssets(card: NodeCard): Assets {
  const { waives, answersQuestions, writesIssues } = card;
  return { ...deriveEquipment(card), waives, answersQuestions, writesIssues };
}

/** Names everything that a task may wait for. */
export function listAssets({ models = [], forgeAccess = [], tools = [], ...rest }: Assets): string[] {
  const forges = forgeAccess.map(({ forge, access }) => `${forge}:${access}`);
  return [...models, ...forges, ...tools, ...FLAGS.filter((flag) => rest[flag])];
}
