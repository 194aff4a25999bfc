import * as z from 'zod';
import { hasTrait } from '../generals.ts';
import { isBorrowedName } from '../orgs/lent-work.ts';
import type { NodeCard, OfferedGeneral } from '../presence.ts';
import { parseForgeHost } from '../repositories/repository-name.ts';
import { getGeneralAnswerer } from './answerer.ts';

// What a node has and what work needs (W13). Placement and every display use these definitions.

/** Stands for GitHub among the hosts of other forges, which always have a dot. */
export const GITHUB = 'github';

/** The fields are missing for a node whose card is not known. */
export const EquipmentSchema = z.object({
  hasModel: z.boolean().optional(),
  /** As `PROVIDER/MODEL`. */
  models: z.array(z.string()).readonly().optional(),
  /** The forges for which the node has a credential: `github`, or a host. `write`: it also posts comments. */
  forgeAccess: z
    .array(z.object({ forge: z.string(), access: z.enum(['read', 'write']) }))
    .readonly()
    .optional(),
  /** It writes check runs or commit statuses on those forges. */
  writesChecks: z.boolean().optional(),
  hasSandbox: z.boolean().optional(),
  /** It has a sandbox for proofs, but none for development. Absent otherwise. */
  hasProofSandbox: z.literal(true).optional(),
  /** Tools that see its cluster: `kubernetes`, `prometheus`, `mcp:NAME`. */
  tools: z.array(z.string()).readonly().optional(),
});
export type Equipment = z.infer<typeof EquipmentSchema>;

type EquipmentCard = Pick<
  NodeCard,
  'models' | 'asksGitHub' | 'forges' | 'writes' | 'sandbox' | 'proofSandbox' | 'tools'
>;

export function deriveEquipment(card: EquipmentCard): Equipment {
  const { models = [], asksGitHub, forges = [], writes = [], sandbox = false, tools = [] } = card;
  const access = writes.includes('comment') ? 'write' : 'read';
  return {
    hasModel: models.length > 0,
    models,
    forgeAccess: [...(asksGitHub ? [GITHUB] : []), ...forges].map((forge) => ({ forge, access })),
    writesChecks: writes.includes('check-run'),
    hasSandbox: sandbox,
    ...(card.proofSandbox && { hasProofSandbox: true }),
    tools,
  };
}

export function hasClusterTools({ tools = [] }: Equipment): boolean {
  return tools.length > 0;
}

/** Returns the forge of a repository or subject, as `forgeAccess` names it. */
export function parseForge(repository: string): string {
  return parseForgeHost(repository) ?? GITHUB;
}

export const NeedSchema = z.enum(['forge', 'model', 'comments', 'checks', 'sandbox', 'tools']);
export type Need = z.infer<typeof NeedSchema>;

/** The needs of each kind of work, the most important first, for a mesh in which no node has everything. */
export const WORK_NEEDS = {
  /** Work on an open pull request. Its results are records, which any node with write access publishes. */
  review: ['forge', 'model'],
  /** The same for a general that writes a check of its own. */
  check: ['forge', 'model', 'checks'],
  /** Work on a push, which cannot be reviewed without its diff. */
  push: ['forge', 'model', 'comments'],
  /** Other work on a repository. The event has the text, so a model can answer without a credential. */
  issue: ['model', 'forge', 'comments'],
  /** A developer without a model can at least reply, while one that cannot comment fails. */
  development: ['forge', 'comments', 'model', 'sandbox'],
  /** An alert, an operator's question or a schedule, for a general whose manifest grants cluster tools. */
  investigation: ['model', 'tools'],
  /** The same for any other general. */
  answer: ['model'],
  /** A question that another general asks about a repository. */
  question: ['model', 'forge'],
  /** `/mindmesh why` explains why a review is pending, so it must not wait for the model too. */
  why: ['forge', 'comments'],
  /** A coding agent gets its model from the orchestrator, and a partner's general uses the partner's. */
  delegated: ['forge'],
} as const satisfies Record<string, readonly Need[]>;
export type WorkKind = keyof typeof WORK_NEEDS;

/** Needs that apply only to work on a repository. */
export const REPOSITORY_NEEDS: readonly Need[] = ['forge', 'comments', 'checks', 'sandbox'];

/** Undefined if the card of the node is not known. */
export function meetsNeed(equipment: Equipment, need: Need, forge: string): boolean | undefined {
  switch (need) {
    case 'forge':
      return equipment.forgeAccess?.some((each) => each.forge === forge);
    case 'comments':
      return equipment.forgeAccess?.some((each) => each.forge === forge && each.access === 'write');
    case 'checks':
      return equipment.writesChecks && meetsNeed(equipment, 'forge', forge);
    case 'model':
      return equipment.hasModel;
    case 'sandbox':
      return equipment.hasSandbox;
    case 'tools':
      return hasClusterTools(equipment);
  }
}

/** The kinds of work that the built-in routes send. Displays describe a node by these. */
const UsualWorkSchema = z.enum(['review', 'issue', 'development', 'investigation', 'answer', 'delegated']);
export type UsualWork = z.infer<typeof UsualWorkSchema>;

/** What the cards say about a general. */
export interface GeneralFacts {
  /** Its manifest grants tools that see a cluster. */
  readonly usesTools: boolean;
  /** Another org runs the general. This node only reads what it sends there. */
  readonly isBorrowed: boolean;
}

/** @param offers how nodes offer the general */
export function deriveGeneralFacts(
  general: string,
  offers: readonly Pick<OfferedGeneral, 'own' | 'usesTools'>[],
): GeneralFacts {
  return {
    usesTools: hasTrait(general, 'investigates-alerts') || offers.some(({ usesTools }) => usesTools),
    isBorrowed: isBorrowedName(general) && !offers.some(({ own }) => own),
  };
}

export function listUsualWork(general: string, { usesTools, isBorrowed }: GeneralFacts): readonly UsualWork[] {
  if (isBorrowed) return ['delegated'];
  if (hasTrait(general, 'develops')) return ['development'];
  if (hasTrait(general, 'reviews-commits')) return ['review'];
  if (usesTools) return ['issue', 'investigation'];
  if (hasTrait(general, 'answers-alerts')) return ['issue', 'answer'];
  return hasTrait(general, 'refines-issues') ? ['issue'] : ['review', 'issue'];
}

/** Work that a node does not get, because another node has something that it is missing. */
export const ExclusionSchema = z.object({
  work: UsualWorkSchema,
  /** The most important need that it does not meet, worded as in a candidate. */
  missing: z.string(),
  /** Absent unless the mesh has several forges. */
  forge: z.string().optional(),
  /** Absent if it applies to all generals of the node. */
  generals: z.array(z.string()).optional(),
});
export type Exclusion = z.infer<typeof ExclusionSchema>;

/** A need that a node does not meet, and the work of its generals that has this need. */
export interface Gap {
  readonly need: Need;
  readonly work: readonly UsualWork[];
}

export interface NodeAssessment {
  readonly capabilities: Equipment;
  /** The work of its generals for which it has everything. */
  readonly work: readonly UsualWork[];
  readonly gaps: readonly Gap[];
}

function listWorkOf(offers: readonly OfferedGeneral[]): UsualWork[] {
  const offered = offers.flatMap((offer) => listUsualWork(offer.name, deriveGeneralFacts(offer.name, [offer])));
  return UsualWorkSchema.options.filter((kind) => offered.includes(kind));
}

/** Compares what a node has with what its generals need, without regard to other nodes. */
export function assessNode(card: EquipmentCard & Pick<NodeCard, 'generals' | 'endpoints'>): NodeAssessment {
  const capabilities = deriveEquipment(card);
  const all = listWorkOf(card.generals);
  const byModel = listWorkOf(card.generals.filter((each) => getGeneralAnswerer(each).needsModel));
  // A node writes to all of its forges or to none.
  const forge = capabilities.forgeAccess?.[0]?.forge ?? GITHUB;
  const gaps = NeedSchema.options
    .filter((need) => meetsNeed(capabilities, need, forge) === false)
    .map((need) => ({
      need,
      work: (need === 'model' ? byModel : all).filter((kind) => WORK_NEEDS[kind].some((each) => each === need)),
    }))
    .filter(({ work }) => work.length > 0);
  const work = all.filter((kind) => !gaps.some((gap) => gap.work.includes(kind)));
  // A node with services also runs the built-in generals by default, but usually has no model on purpose.
  return { capabilities, gaps: gaps.filter(({ need }) => need !== 'model' || card.endpoints === undefined), work };
}
