import * as z from 'zod';
import type { NodeCard } from '../presence.ts';
import { parseForgeHost } from '../repositories/repository-name.ts';

// What a node has and what work needs (W13). Placement and every display use these definitions.

/** Stands for GitHub among the hosts of other forges, which always have a dot. */
export const GITHUB = 'github';

/** A missing field means that the node is too old to announce it. */
export const CapabilitiesSchema = z.object({
  hasModel: z.boolean().optional(),
  /** As `PROVIDER/MODEL`. */
  models: z.array(z.string()).readonly().optional(),
  /** The forges for which the node has a credential: `github`, or a host. `write`: it also posts comments. */
  forgeAccess: z
    .array(z.object({ forge: z.string(), access: z.enum(['read', 'write']) }))
    .readonly()
    .optional(),
  hasSandbox: z.boolean().optional(),
  /** Tools that see its cluster: `kubernetes`, `prometheus`, `mcp:NAME`. */
  tools: z.array(z.string()).readonly().optional(),
});
export type Capabilities = z.infer<typeof CapabilitiesSchema>;

export type CapabilityCard = Pick<
  NodeCard,
  'models' | 'asksGitHub' | 'forges' | 'writes' | 'sandbox' | 'tools' | 'knowsCodes'
>;

/** @param hasUsedModel compat: b05bbc6 does not announce its models, but its log shows that one has answered */
export function deriveCapabilities(card: CapabilityCard, hasUsedModel = false): Capabilities {
  const { models, asksGitHub, forges = [], writes = [], sandbox, tools = [], knowsCodes } = card;
  const access = writes.includes('comment') ? 'write' : 'read';
  // compat: 1b75ea3 announces neither a credential nor what it writes.
  const hidesForges = knowsCodes === undefined && models === undefined;
  return {
    hasModel: models === undefined ? hasUsedModel || undefined : models.length > 0,
    models,
    forgeAccess: hidesForges
      ? undefined
      : [...(asksGitHub ? [GITHUB] : []), ...forges].map((forge) => ({ forge, access })),
    // compat: 78c75dc7 does not announce it.
    hasSandbox: sandbox,
    tools,
  };
}

export function hasClusterTools({ tools = [] }: Capabilities): boolean {
  return tools.length > 0;
}

/** Returns the forge of a repository or subject, as `forgeAccess` names it. */
export function parseForge(repository: string): string {
  return parseForgeHost(repository) ?? GITHUB;
}

export const NEEDS = ['forge', 'model', 'comments', 'sandbox', 'tools'] as const;
export type Need = (typeof NEEDS)[number];

/** The needs of each kind of work, the most important first, for a mesh in which no node has everything. */
export const WORK_NEEDS = {
  /** Work on an open pull request. Its results are records, which any node with write access publishes. */
  review: ['forge', 'model'],
  /** Other work on a repository. */
  issue: ['forge', 'model', 'comments'],
  development: ['forge', 'model', 'comments', 'sandbox'],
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
export const REPOSITORY_NEEDS: readonly Need[] = ['forge', 'comments', 'sandbox'];

/** Undefined if the node is too old to announce it. */
export function meetsNeed(capabilities: Capabilities, need: Need, forge: string): boolean | undefined {
  switch (need) {
    case 'forge':
      return capabilities.forgeAccess?.some((each) => each.forge === forge);
    case 'comments':
      return capabilities.forgeAccess?.some((each) => each.forge === forge && each.access === 'write');
    case 'model':
      return capabilities.hasModel;
    case 'sandbox':
      return capabilities.hasSandbox;
    case 'tools':
      return hasClusterTools(capabilities);
  }
}

/** Each continues "is missing". */
export const NEED_LABELS: Readonly<Record<Need, string>> = {
  forge: 'a credential for the forge',
  model: 'a model',
  comments: 'write access to the forge (effects.comments)',
  sandbox: 'a sandbox',
  tools: 'cluster tools',
};
