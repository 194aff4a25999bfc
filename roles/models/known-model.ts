import { matchesGlob } from '../text/patterns/glob.ts';
import { type Prices, scalePrices } from './cost.ts';

/** Parts of a request that not every model accepts. */
const MODEL_FEATURES = ['tools', 'temperature', 'effort', 'pictures', 'structured'] as const;
export type ModelFeature = (typeof MODEL_FEATURES)[number];

/** What is known about a model without asking its provider. */
export interface KnownModel {
  /** Name at the provider, without the date of a snapshot. `*` matches any characters. */
  readonly name: string;
  /** Context window: maximum tokens of prompt and answer together. */
  readonly context?: number;
  /** Maximum tokens of one answer, including reasoning. */
  readonly maxOutput?: number;
  readonly prices?: Prices;
  /** Absent: unknown, so everything is tried. */
  readonly accepts?: readonly ModelFeature[];
  /** True if the model reasons before it answers. Reasoning counts as part of the answer. Absent: it may. */
  readonly reasons?: boolean;
  /** Day on which this matched the provider's pages, `YYYY-MM-DD`. */
  readonly checked?: string;
  /** First day on which the model no longer answers. */
  readonly shutdownDate?: string;
  /** Replacement that the provider names. */
  readonly successor?: string;
}

/** `-2026-07-09`, `-20251001`, and Vertex's `@20251001`: what providers append to snapshots. */
const SNAPSHOT = /(-\d{4}-\d{2}-\d{2}|-\d{8}|@\w+)$/;
/** `eu.anthropic.claude-haiku-4-5-20251001-v1:0`: Bedrock's region, vendor and version around the vendor's name. */
const BEDROCK = /^(?:(?<region>[a-z-]+)\.)?(?:anthropic|openai)\.(?<name>.+?)(?:-v\d+(?::\d+)?)?$/;
/** Bedrock charges a tenth more than the vendor, except through its global endpoint. */
const REGIONAL_FACTOR = 1.1;

/**
 * Returns the entry of a model: by its own name, by its vendor's name for it, each also without a date, or by the
 * longest matching pattern. If several lists have an entry, earlier lists take precedence, key by key.
 */
export function lookUpModel(name: string, ...lists: readonly (readonly KnownModel[])[]): KnownModel {
  const found = lists.map((list) => findEntry(name, list)).filter((entry) => entry !== undefined);
  return { ...Object.assign({}, ...found.reverse()), name };
}

function findEntry(name: string, list: readonly KnownModel[]): KnownModel | undefined {
  const own = findExact(list, name) ?? findByPattern(list, name);
  // Gateways write `vendor/model`, and Bedrock's ARNs end in a name too.
  const last = name.slice(name.lastIndexOf('/') + 1);
  const bedrock = BEDROCK.exec(last)?.groups;
  const bare = (bedrock?.name ?? last).replace(/^(claude-.*\d)\.(\d)/, '$1-$2');
  const entry = own ?? findExact(list, bare) ?? findByPattern(list, bare);
  const isRegional = own === undefined && bedrock !== undefined && bedrock.region !== 'global';
  return isRegional && entry?.prices ? { ...entry, prices: scalePrices(entry.prices, REGIONAL_FACTOR) } : entry;
}

function findExact(list: readonly KnownModel[], name: string): KnownModel | undefined {
  const undated = name.replace(SNAPSHOT, '');
  return list.find((model) => model.name === name) ?? list.find((model) => model.name === undated);
}

function findByPattern(list: readonly KnownModel[], name: string): KnownModel | undefined {
  const fitting = list.filter((model) => model.name.includes('*') && matchesGlob(model.name, name));
  return fitting.toSorted((a, b) => b.name.length - a.name.length)[0];
}
