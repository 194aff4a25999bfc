import { hasFeature, type NodeCard } from '#protocols/presence.ts';
import type { Equipment } from '#protocols/work/capabilities.ts';
import type { Tables } from '../../ports/store/tables.ts';
import { readEquipment } from '../../replica/queries/nodes/capable-nodes.ts';

/** Kinds of work that only some nodes can do, and how the cards of all versions announce them. */
const ABILITIES = {
  /** compat: 0.1.0 sees no text in events of other orgs. */
  lentWork: (card) => card.opensTexts,
  /** compat: 0.1.0 cannot read the questions of operators and generals. */
  asking: (card) => card.knowsAsking,
  /** compat: 0.1.0 mistakes a question on a pull request for a change to review. */
  answers: (card) => card.answersQuestions,
  /** compat: 0.2.0 may be unable to prove findings. */
  proofs: (card) => hasFeature(card, 'proofs'),
  /** compat: 0.2.0 would change rule files for a proposal, and may require no approval (T13). */
  proposals: (card) => hasFeature(card, 'automations'),
  /** compat: 0.4.0 ignores the defaults for all repositories. */
  defaults: (card) => hasFeature(card, 'reviewDefaults'),
  issues: (card) => card.writesIssues,
} as const satisfies Record<string, (card: NodeCard) => boolean | undefined>;
export type Ability = keyof typeof ABILITIES;

/** What a node has (W13). Placement reads this instead of the flags and the level of its card. */
export interface Assets extends Equipment, Pick<NodeCard, 'waives'> {
  readonly abilities: readonly Ability[];
}

export function readAssets(card: NodeCard, tables: Tables): Assets {
  const abilities = (Object.keys(ABILITIES) as Ability[]).filter((name) => ABILITIES[name](card));
  return { ...readEquipment(card, tables), abilities, waives: card.waives };
}

/** Names everything that a task may wait for. */
export function listAssets({ abilities, models = [], forgeAccess = [], tools = [], ...rest }: Assets): string[] {
  const flags = ['waives', 'hasModel', 'hasSandbox', 'hasProofSandbox', 'writesChecks'] as const;
  const forges = forgeAccess.map(({ forge, access }) => `${forge}:${access}`);
  return [...abilities, ...models, ...forges, ...tools, ...flags.filter((flag) => rest[flag])];
}
