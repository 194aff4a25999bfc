import type { ModelClass } from '#protocols/records/agent-records.ts';
import type { Effort } from '../ports/models/model-provider.ts';
import type { Prices } from './cost.ts';

/** A model of a provider, with the settings for its requests. */
export interface ModelChoice {
  /** Name of the provider in the configuration. */
  readonly provider: string;
  readonly model: string;
  readonly prices: Prices;
  /** Neither the configuration nor the catalog has a price, so it counts as 0. */
  readonly isUnpriced?: true;
  /** The model has no price, but its provider reports the cost of each call afterwards. */
  readonly isBilled?: true;
  /** Context window: maximum tokens of prompt and answer together. Absent: unknown. */
  readonly context?: number;
  /** `context` is only the smallest window of the model's family, so the server may know better. */
  readonly isFamilyContext?: true;
  /** Maximum tokens of one answer, including reasoning. */
  readonly maxTokens: number;
  /** Limit for a second try if an answer did not fit into `maxTokens`. Default: there is no second try. */
  readonly retryMaxTokens?: number;
  readonly temperature?: number;
  readonly effort?: Effort;
  /** From the catalog: the first day without the model, and its replacement. */
  readonly shutdownDate?: string;
  readonly successor?: string;
  /** Idle timeout of a request, milliseconds. */
  readonly timeoutMs: number;
  /** Limits for answers that may be long. Default: the same. */
  readonly long?: Pick<ModelChoice, 'maxTokens' | 'retryMaxTokens' | 'timeoutMs'>;
}

/** Which models are asked for what. */
export interface ModelPlan {
  /** Models of each class in order. The next one is asked if a model cannot be used. */
  readonly classes: Readonly<Record<ModelClass, readonly ModelChoice[]>>;
  /** If an answer of the small class is less confident (0–1), the large class is asked. 0: never. */
  readonly escalateBelow: number;
  /** Every model that a request may name. Default: those of the classes. */
  readonly all?: readonly ModelChoice[];
}

/** Returns the plan for a request that may name its model. Fallback or escalation would skew an experiment. */
export function narrowPlan(plan: ModelPlan, model: string | undefined): ModelPlan {
  if (model === undefined) return plan;
  const { classes, all = [...classes.small, ...classes.large] } = plan;
  const only = all.filter((choice) => modelIdOf(choice) === model).slice(0, 1);
  return { ...plan, classes: { small: only, large: only } };
}

/** Returns the models of the large class that the given class does not have itself. */
export function getEscalationChain(modelClass: ModelClass, { classes }: ModelPlan): readonly ModelChoice[] {
  if (modelClass === 'large') return [];
  return classes.large.filter((large) => !classes.small.some((small) => isSameModel(small, large)));
}

export function modelIdOf({ provider, model }: Pick<ModelChoice, 'provider' | 'model'>): string {
  return `${provider}/${model}`;
}

function isSameModel(a: ModelChoice, b: ModelChoice): boolean {
  return a.provider === b.provider && a.model === b.model;
}
