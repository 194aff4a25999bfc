import { abortable } from '#lib/timeout.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { ModelClass } from '#protocols/records/agent-records.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import { BACKOFF_CAP_MS } from '../policy/backoff.ts';
import { isTooSlow, isUnusableAnswer } from '../policy/failure.ts';
import {
  isContextOverflow,
  isModelFailure,
  type Model,
  type ModelQuery,
  type RetiringModel,
  type TurnReply,
  type TurnRequest,
} from '../ports/models/model.ts';
import type { ModelCache } from '../ports/models/model-cache.ts';
import { isKeyRefused, isPolicyRefusal, type ModelProvider } from '../ports/models/model-provider.ts';
import { type Accounts, type AccountsParts, openAccounts } from './accounts.ts';
import { AnswerCache } from './answer-cache.ts';
import type { Budgets } from './budget.ts';
import { ContextWindows } from './context-windows.ts';
import { getEscalationChain, type ModelChoice, type ModelPlan, modelIdOf, narrowPlan } from './model-plan.ts';
import { askModel, type OneModelParts } from './one-model.ts';
import { PaidCalls } from './paid-calls.ts';
import { CacheWarmup } from './provider-cache/cache-warmup.ts';
import { ReportedContexts } from './reported-contexts.ts';
import { Retirements } from './retirements.ts';
import { Tally } from './tally.ts';
import { TimeoutProber } from './timeouts.ts';
import type { UsageLedger } from './usage-ledger.ts';

export interface GovernedModelOptions {
  readonly plan: ModelPlan;
  readonly budgets: Budgets;
}

export interface GovernedModelParts extends AccountsParts {
  /** By name, each with its requests per minute. */
  readonly providers: ReadonlyMap<string, { readonly provider: ModelProvider; readonly requestsPerMinute?: number }>;
  /** Absent: answers are not cached. */
  readonly cache?: ModelCache;
  /** Shared with other users of models on this node. Default: separate ones. */
  readonly accounts?: Accounts;
}

/** Tasks that wait for the model try it at least this often, so an older failure holds up nothing. */
const PROBLEM_TTL_MS = BACKOFF_CAP_MS;

/**
 * Presents all models of this node as one. A class is a fallback chain of models; small models are asked first, and
 * large ones if those are not confident. Every call is within the budgets and recorded. If a whole chain fails, the
 * caller must do without a model (W9).
 */
export class GovernedModel implements Model {
  #plan: ModelPlan;
  readonly #parts: OneModelParts & Pick<GovernedModelParts, 'runtime'>;
  readonly #usage: UsageLedger;
  readonly #retirements: Retirements;
  readonly #reported: ReportedContexts;
  readonly #windows: ContextWindows;
  readonly #timeouts: TimeoutProber;
  /** The last call, if it failed for a reason that other calls may meet too. `at` is monotonic. */
  #problem: { readonly error: MeshError; readonly at: number } | undefined;

  constructor({ plan, budgets }: GovernedModelOptions, parts: GovernedModelParts) {
    const { runtime, meter, cache } = parts;
    const { spending, usage, rates } =
      parts.accounts ?? openAccounts({ budgets, perMinute: collectRateLimits(parts) }, parts);
    this.#plan = plan;
    this.#usage = usage;
    this.#retirements = new Retirements([...plan.classes.small, ...plan.classes.large], parts);
    void this.#retirements.refresh();
    this.#reported = new ReportedContexts(parts);
    const windows = new ContextWindows(runtime, this.#reported);
    const calls = new TimeoutProber(
      new PaidCalls({ providers: withRateLimits(parts, rates), windows, spending, usage, runtime, meter }),
    );
    this.#windows = windows;
    this.#timeouts = calls;
    this.#parts = {
      calls,
      cache: new AnswerCache({ cache, meter }),
      warmup: new CacheWarmup(runtime),
      runtime,
      meter,
    };
  }

  /** Replaces the plan with one that has the same models, and other limits for their answers. */
  replan(plan: ModelPlan): void {
    this.#plan = plan;
  }

  get problem(): MeshError | undefined {
    const { error, at = 0 } = this.#problem ?? {};
    return this.#parts.runtime.monotonic() - at < PROBLEM_TTL_MS ? error : undefined;
  }

  get retiring(): readonly RetiringModel[] {
    return this.#retirements.soon;
  }

  get assumedContexts(): readonly AssumedContext[] {
    const choices = this.#listChoices('small');
    for (const choice of choices) this.#reported.refresh(choice);
    // A server that is down, or has not loaded the model, may still report the window before the first prompt.
    return choices.flatMap((choice) => {
      const assumed = this.#windows.findAssumed(choice);
      return assumed && (assumed.isRateLimit || this.#reported.get(choice) === 'unstated') ? [assumed] : [];
    });
  }

  async prepare({ modelClass, model, signal }: ModelQuery): Promise<void> {
    // Loading a fallback model could evict the one that is asked first.
    const readings = this.#listChoices(modelClass, model).map((choice, at) => this.#reported.ensure(choice, at === 0));
    // The turn that follows reports an abort.
    await abortable(Promise.all(readings), signal).catch(() => undefined);
  }

  promptTokens(modelClass: ModelClass, model?: string): number {
    return Math.min(...this.#listChoices(modelClass, model).map((choice) => this.#windows.promptTokens(choice)));
  }

  assumedContext(modelClass: ModelClass, model?: string): AssumedContext | undefined {
    const limit = this.promptTokens(modelClass, model);
    const smallest = this.#listChoices(modelClass, model).filter((each) => this.#windows.promptTokens(each) === limit);
    return smallest.flatMap((choice) => this.#windows.findAssumed(choice) ?? [])[0];
  }

  timeoutMs(modelClass: ModelClass): number {
    return Math.max(0, ...this.#plan.classes[modelClass].map(({ timeoutMs }) => timeoutMs));
  }

  /** Returns every model that may answer a request, in the order in which they are asked. */
  #listChoices(modelClass: ModelClass, model?: string): readonly ModelChoice[] {
    const plan = narrowPlan(this.#plan, model);
    return [...plan.classes[modelClass], ...getEscalationChain(modelClass, plan)];
  }

  /**
   * @throws MeshError `model-unavailable`, `model-nonsense`, `model-cut`, `budget-exceeded` if no model of the class
   * can answer
   */
  async turn<T>(request: TurnRequest<T>): Promise<TurnReply<T>> {
    await this.#usage.flush(request.spender);
    const result = await this.#askWithEscalation({ request, tally: new Tally() });
    if (!('errors' in result)) {
      this.#problem = undefined;
      return result;
    }
    const error = combineErrors(
      await Promise.all(result.errors.map((each) => this.#timeouts.classify(each, request.signal))),
    );
    // A refused key outdates an earlier error, and is reported for as long as it is in use. A caller that aborts knows why.
    if (result.errors.every(isKeyRefused)) this.#problem = undefined;
    else if (!request.signal.aborted && !isTaskSpecific(error))
      this.#problem = { error, at: this.#parts.runtime.monotonic() };
    throw error;
  }

  async #askWithEscalation<T>(turn: Turn<T>): Promise<TurnReply<T> | ChainFailure> {
    const { modelClass, model } = turn.request;
    const plan = narrowPlan(this.#plan, model);
    const above = getEscalationChain(modelClass, plan);
    const first = await this.#askChain(plan.classes[modelClass], turn);
    if (!('errors' in first)) return this.#isUnsure(first) ? this.#secondOpinion(first, above, turn) : first;
    if (!first.errors.some(isUnusableAnswer) || above.length === 0) return first;
    const second = await this.#escalate('nonsense', above, turn);
    return 'errors' in second ? { errors: [...first.errors, ...second.errors] } : second;
  }

  #isUnsure({ confidence }: TurnReply): boolean {
    return confidence !== undefined && confidence < this.#plan.escalateBelow;
  }

  /** If no other model can answer, the first answer is better than none. */
  async #secondOpinion<T>(first: TurnReply<T>, above: readonly ModelChoice[], turn: Turn<T>): Promise<TurnReply<T>> {
    if (above.length === 0) return first;
    const second = await this.#escalate('unsure', above, turn);
    return 'errors' in second ? { ...first, usage: turn.tally.usage, isCached: false } : second;
  }

  #escalate<T>(
    why: string,
    above: readonly ModelChoice[],
    { request, tally }: Turn<T>,
  ): Promise<TurnReply<T> | ChainFailure> {
    this.#parts.meter.count('mindmesh_model_escalations_total', { why });
    return this.#askChain(above, { request: { ...request, modelClass: 'large' }, tally });
  }

  /** Asks the models one after the other, until one answers. */
  async #askChain<T>(chain: readonly ModelChoice[], { request, tally }: Turn<T>): Promise<TurnReply<T> | ChainFailure> {
    const errors: MeshError[] = [];
    for (const [index, choice] of chain.entries()) {
      try {
        return await askModel({ choice, modelClass: request.modelClass, request, tally }, this.#parts);
      } catch (error) {
        if (!isModelFailure(error)) throw error;
        errors.push(error);
        if (request.signal.aborted) break;
        const { code, message: problem } = error;
        const next = chain[index + 1];
        if (next !== undefined) {
          const facts = { model: modelIdOf(choice), next: modelIdOf(next), code, problem };
          this.#parts.runtime.log.info(facts, 'model failed; trying the next one');
        }
      }
    }
    return { errors };
  }
}

interface Turn<T> {
  readonly request: TurnRequest<T>;
  readonly tally: Tally;
}

interface ChainFailure {
  readonly errors: readonly MeshError[];
}

/**
 * Order in which errors of several models are reported: first those that time, a new day or another answer may fix,
 * then those that need a person.
 */
const ERROR_PRECEDENCE = [
  'budget-exceeded',
  'allowance-spent',
  'model-nonsense',
  'model-cut',
  'model-refused',
] as const;

function isTaskSpecific(error: MeshError): boolean {
  const isOverOwnLimit = hasCode(error, 'session-over-budget') || hasCode(error, 'allowance-spent');
  return isOverOwnLimit || isContextOverflow(error) || isTooSlow(error) || isPolicyRefusal(error);
}

/**
 * Combines the errors of a chain into one. If a model is only unavailable, waiting helps until the first one is back,
 * unless a model before it was too slow or gave an unusable answer: that one would be paid again and again, and one
 * task would pause its general.
 */
function combineErrors(errors: readonly MeshError[]): MeshError {
  const unavailable = errors.filter((error) => hasCode(error, 'model-unavailable'));
  const [only] = errors;
  if (unavailable.length === 0 && only !== undefined) {
    const ranked = ERROR_PRECEDENCE.flatMap((code) => errors.filter((error) => hasCode(error, code)));
    return errors.find(isContextOverflow) ?? ranked[0] ?? only;
  }
  const first = errors.find((error) => hasCode(error, 'model-unavailable') || isUnusableAnswer(error));
  if (first !== undefined && (isTooSlow(first) || isUnusableAnswer(first))) return first;
  if (errors.length === 1 && only !== undefined) return only;
  const problem = errors.map(({ message }) => message).join('; ') || 'no model is configured for this class';
  const times = unavailable.flatMap(({ retryAt }) => retryAt ?? []);
  const facts = { model: 'for this task', problem };
  return new MeshError('model-unavailable', facts, { retryAt: times.length === 0 ? undefined : Math.min(...times) });
}

function collectRateLimits({ providers }: GovernedModelParts): Map<string, number> {
  return new Map(
    [...providers].flatMap(([name, { requestsPerMinute: rate }]) => (rate === undefined ? [] : [[name, rate]])),
  );
}

function withRateLimits({ providers }: GovernedModelParts, rates: Accounts['rates']) {
  return new Map([...providers].map(([name, { provider }]) => [name, { provider, rate: rates.get(name) }]));
}
