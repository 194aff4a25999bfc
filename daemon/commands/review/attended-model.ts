import { asObject, parseJson } from '#lib/json.ts';
import { sleep } from '#lib/sleep.ts';
import { truncate } from '#lib/truncate.ts';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import type { ModelClass } from '#protocols/records/agent-records.ts';
import type { AssumedContext } from '#protocols/work/context-window.ts';
import { GovernedModel, type GovernedModelParts } from '#roles/models/governed-model.ts';
import { MaskingModel } from '#roles/models/masking-model.ts';
import { detectOutage } from '#roles/policy/failure.ts';
import {
  isModelFailure,
  type Model,
  type ModelQuery,
  type ToolCall,
  type TurnReply,
  type TurnRequest,
} from '#roles/ports/models/model.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { Config } from '../../node/config/config.ts';
import { openProviders } from '../../node/models/model.ts';
import { buildModelPlan, listConfiguredProviders, resolveBudgets } from '../../node/models/model-plan.ts';

interface AttendedModelParts {
  readonly model: Model;
  readonly runtime: Runtime;
  readonly onStep: (general: string, step: string) => void;
  /** Called once for each model, before its first request. */
  readonly onAssumed: (assumed: AssumedContext) => void;
  readonly redact: Redact;
}

/** Delays before the second and the third attempt. */
const RETRY_DELAYS_MS = [1_000, 5_000];
/** Rate limits of providers are per minute. */
const MAX_WAIT_MS = 65_000;
const MAX_ARGUMENT_CHARS = 80;

/** Puts the configured models behind one interface, as a node does. Budgets apply to this review alone. */
export function composeAttendedModel(
  config: Config['model'],
  parts: Omit<GovernedModelParts, 'providers'> & Pick<AttendedModelParts, 'onStep' | 'onAssumed' | 'redact'>,
): AttendedModel {
  const offered = listConfiguredProviders(config);
  const governed = new GovernedModel(
    { plan: buildModelPlan(config, offered), budgets: resolveBudgets(config) },
    { ...parts, providers: openProviders(offered, parts) },
  );
  return new AttendedModel({ ...parts, model: new MaskingModel({ model: governed, redact: parts.redact }) });
}

/**
 * A model for interactive use: reports its progress, and fails after three attempts during an outage. A node would
 * retry for a day.
 */
class AttendedModel implements Model {
  readonly #parts: AttendedModelParts;
  readonly #assumed = new Map<string, AssumedContext>();
  readonly #failures = new Map<string, MeshError>();

  constructor(parts: AttendedModelParts) {
    this.#parts = parts;
  }

  /** Returns the error of a general's last turn, if that failed. */
  getFailure(general: string): MeshError | undefined {
    return this.#failures.get(general);
  }

  /** The assumed context windows that have limited prompts so far. */
  get assumedContexts(): readonly AssumedContext[] {
    return [...this.#assumed.values()];
  }

  async prepare(query: ModelQuery): Promise<void> {
    await this.#parts.model.prepare?.(query);
    const assumed = this.assumedContext(query.modelClass);
    if (assumed === undefined) return;
    if (!this.#assumed.has(assumed.model)) this.#parts.onAssumed(assumed);
    this.#assumed.set(assumed.model, assumed);
  }

  assumedContext(modelClass: ModelClass): AssumedContext | undefined {
    return this.#parts.model.assumedContext?.(modelClass);
  }

  promptTokens(modelClass: ModelClass): number {
    return this.#parts.model.promptTokens?.(modelClass) ?? Number.POSITIVE_INFINITY;
  }

  timeoutMs(modelClass: ModelClass): number | undefined {
    return this.#parts.model.timeoutMs?.(modelClass);
  }

  async turn<T>(request: TurnRequest<T>): Promise<TurnReply<T>> {
    const general = request.spender?.general ?? '';
    try {
      const reply = await this.#turnWithRetries(general, request);
      this.#failures.delete(general);
      const steps = reply.calls.map((call) => describeCall(call, this.#parts.redact));
      if (steps.length > 0) this.#parts.onStep(general, steps.join(', '));
      return reply;
    } catch (error) {
      if (request.signal.aborted || !isModelFailure(error)) throw error;
      this.#failures.set(general, error);
      if (!hasCode(error, 'model-unavailable')) throw error;
      // With `model-refused`, a review keeps the batches that were answered instead of waiting.
      const { model = '', problem = errorMessage(error) } = error.facts;
      throw new MeshError('model-refused', { model, problem }, { cause: error });
    }
  }

  async #turnWithRetries<T>(general: string, request: TurnRequest<T>): Promise<TurnReply<T>> {
    const { model, runtime, onStep } = this.#parts;
    for (const delayMs of RETRY_DELAYS_MS) {
      try {
        return await model.turn(request);
      } catch (error) {
        const outage = detectOutage(error);
        const waitMs = Math.max(delayMs, (outage?.until ?? 0) - runtime.wall());
        if (outage === undefined || waitMs > MAX_WAIT_MS || request.signal.aborted) throw error;
        onStep(general, `the model is unavailable; retrying in ${Math.round(waitMs / 1_000)}s`);
        await sleep(runtime, waitMs, request.signal);
        request.signal.throwIfAborted();
      }
    }
    return model.turn(request);
  }
}

/** Returns the tool name and its first string argument, such as `read_file src/login.ts`. */
function describeCall({ name, arguments: json }: ToolCall, redact: Redact): string {
  const values = Object.values(asObject(parseJson(json)));
  const text = values.find((each) => typeof each === 'string' && each !== '');
  return typeof text === 'string' ? `${name} ${truncate(redact(text), MAX_ARGUMENT_CHARS)}` : name;
}
