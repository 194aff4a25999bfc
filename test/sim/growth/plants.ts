import type { NodeCard } from '../../../protocols/presence.ts';
import { rewriteResults } from '../month/rewrite-results.ts';
import type { Office } from '../whole/sim-node.ts';

function assume(fields: Partial<NodeCard>): Pick<Office, 'readCard'> {
  return { readCard: (card) => ({ ...card, ...fields }) };
}

const MODEL = { models: ['assumed/model'] };

/** Bugs that the property must notice. */
export const GROWTH_PLANTS = {
  'placement ignores the model': assume(MODEL),
  'placement ignores the credential': assume({ asksGitHub: true }),
  'placement ignores the sandbox': assume({ sandbox: true }),
  'placement ignores cluster tools': assume({ tools: ['kubernetes'] }),
  'fixed rules count as a model': {
    ...assume(MODEL),
    journal: rewriteResults((result) => (result.read === 'rules' ? { ...result, read: 'model' } : result)),
  },
} as const satisfies Record<string, Partial<Office>>;
export type GrowthPlant = keyof typeof GROWTH_PLANTS;
export const GROWTH_PLANT_NAMES = Object.keys(GROWTH_PLANTS) as GrowthPlant[];

/** A seed that catches each. */
export const CATCHING_SEEDS: Readonly<Record<GrowthPlant, number>> = {
  'placement ignores the model': 13,
  'placement ignores the credential': 32,
  'placement ignores the sandbox': 16,
  'placement ignores cluster tools': 43,
  'fixed rules count as a model': 29,
};
