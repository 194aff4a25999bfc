import type { RoleName } from '../../../protocols/names.ts';
import { type Chance, chanceOf } from '../whole/chance.ts';

/** From the least to the most. `read`: no effect is enabled. */
export const CREDENTIALS = ['none', 'read', 'write'] as const;

const OLDER_RELEASES = ['0.6.0'] as const;

export interface GrowthNode {
  readonly name: string;
  readonly cluster: string;
  readonly roles: readonly RoleName[];
  readonly release: 'current' | (typeof OLDER_RELEASES)[number];
  readonly credential: (typeof CREDENTIALS)[number];
  /** Without the suffix `-general`. */
  readonly generals: readonly string[];
  readonly model: boolean;
  readonly sandbox: boolean;
  readonly tools: boolean;
}

export type Work =
  | {
      readonly is: 'pull';
      /** `false alarm`: the reviewers report a flaw, which the check of findings rejects. */
      readonly change: 'clean' | 'flaw' | 'false alarm';
      /** Written when the review has ended. */
      readonly command?: 'prove' | 'ask' | 'why';
    }
  | { readonly is: 'issue' }
  | { readonly is: 'alert' | 'question'; readonly clusters: readonly string[] };

export interface Plan {
  readonly seed: number;
  /** The first is `gate`, an aggregator of the current release, where the operator asks. */
  readonly nodes: readonly GrowthNode[];
  readonly added: GrowthNode;
  /** Index of the work before which the added node starts. Default: with the others. */
  readonly joinsAt?: number;
  readonly work: readonly Work[];
  /** A node that is down while the work arrives, and again while the commands do. */
  readonly down?: string;
}

export const ADDED = 'added';
/** The cluster that only the added node may be in. */
const NEW_CLUSTER = 'asia';
/** Those that the built-in routes ask for this work. */
export const ALL_GENERALS = [
  'code-review',
  'security',
  'quality-assurance',
  'architecture',
  'deployment',
  'triage',
  'priority',
  'product-owner',
  'developer',
];

export function planOf(seed: number): Plan {
  const chance = chanceOf(seed).fork('growth');
  const gateRoles: RoleName[] = chance.percent(60) ? ['aggregator', 'orchestrator'] : ['aggregator'];
  const homeRoles: RoleName[] =
    gateRoles.length === 1 || chance.percent(20) ? ['orchestrator', 'general'] : ['general'];
  const nodes = [
    { ...drawNode(chance, 'gate', chance.pick(['eu', 'us']), gateRoles, 50), release: 'current' as const },
    // A mesh that can do little has little to lose.
    drawNode(chance, 'home', 'eu', homeRoles, 85),
    ...(chance.percent(40) ? [drawNode(chance, 'spare', chance.pick(['eu', 'us']), drawRoles(chance), 60)] : []),
  ];
  const added = drawNode(chance, ADDED, chance.pick(['eu', 'us', NEW_CLUSTER]), drawRoles(chance), 55);
  const work = drawWork(chance);
  return {
    seed,
    nodes,
    added,
    ...(chance.percent(25) && { joinsAt: chance.whole(0, work.length - 1) }),
    work,
    ...(chance.percent(20) && { down: 'home' }),
  };
}

function drawRoles(chance: Chance): readonly RoleName[] {
  return chance.pick<readonly RoleName[]>([
    ['general'],
    ['general'],
    ['general'],
    ['general'],
    ['orchestrator', 'general'],
    ['aggregator', 'general'],
    ['aggregator', 'orchestrator', 'general'],
    ['orchestrator'],
    ['aggregator'],
  ]);
}

/** @param share probability in percent of each piece of equipment */
function drawNode(
  chance: Chance,
  name: string,
  cluster: string,
  roles: readonly RoleName[],
  share: number,
): GrowthNode {
  const isGeneral = roles.includes('general');
  const has = () => isGeneral && chance.percent(share);
  const credential = chance.percent(share) ? 'write' : chance.pick<GrowthNode['credential']>(['none', 'read']);
  const some = ALL_GENERALS.filter(() => chance.percent(60));
  return {
    name,
    cluster,
    roles,
    release: chance.percent(roles.includes('orchestrator') && name !== ADDED ? 85 : 70)
      ? 'current'
      : chance.pick(OLDER_RELEASES),
    credential: isGeneral || credential === 'none' ? credential : 'read',
    generals: isGeneral ? (chance.percent(65) || some.length === 0 ? ALL_GENERALS : some) : [],
    model: has(),
    // A sandbox requires `effects.pullRequests: on`.
    sandbox: has() && credential === 'write',
    tools: has(),
  };
}

/** Two of a kind, so that a rotation reaches the added node. */
function drawWork(chance: Chance): readonly Work[] {
  return [
    { is: 'pull', change: 'flaw', command: 'prove' },
    { is: 'issue' },
    { is: 'alert', clusters: chance.pick([['eu'], ['eu'], ['us'], [NEW_CLUSTER], ['eu', NEW_CLUSTER]]) },
    { is: 'question', clusters: chance.pick([['eu'], ['us'], ['all'], ['all']]) },
    { is: 'pull', change: chance.pick(['clean', 'false alarm']), command: chance.pick(['ask', 'ask', 'why']) },
    { is: 'issue' },
    { is: 'alert', clusters: [] },
    { is: 'question', clusters: [] },
    { is: 'pull', change: 'flaw', command: 'prove' },
  ];
}

export function formatPlan({ seed, nodes, added, joinsAt, down }: Plan): string[] {
  return [
    `seed ${seed}`,
    ...[...nodes, added].map(formatNode),
    ...(joinsAt === undefined ? [] : [`${added.name} starts before work ${joinsAt + 1}`]),
    ...(down === undefined ? [] : [`${down} is down while work and commands arrive`]),
  ];
}

function formatNode(node: GrowthNode): string {
  const { name, cluster, roles, release, credential, generals } = node;
  const has = (['model', 'sandbox', 'tools'] as const).filter((each) => node[each]);
  const offers = generals.length > 0 && generals.length < ALL_GENERALS.length ? [`only ${generals.join(' ')}`] : [];
  return `${name} in ${cluster}: ${[roles.join('+'), release, `credential ${credential}`, ...has, ...offers].join(', ')}`;
}
