import { hasCode, type MeshError } from '#protocols/errors.ts';
import { tooSlowError } from '../policy/failure.ts';
import { isModelFailure } from '../ports/models/model.ts';
import { modelIdOf } from './model-plan.ts';
import { isTimeout, type PaidCall, type PaidCalls, type PaidCompletion } from './paid-calls.ts';
import { untilAborted } from './until-aborted.ts';

/** The lowest limit that every protocol accepts. Even a truncated answer shows that the model is up. */
const PROBE_TOKENS = 16;
/** Doubled after each failure, up to the model's timeout: a local server may need minutes to load its model. */
const FIRST_PROBE_MS = 60_000;
const TIMEOUT_FIX =
  'Raise model.timeout (or the timeout of the provider in model.providers) and the timeouts of any proxies, or lower effort. Then run `mindmesh dlq retry EVENT`.';

/** A model that has not answered since a timeout. */
interface Suspect {
  /** Why the last probe failed; absent before the first. */
  failure?: MeshError;
  /** Timeout of the next probe. */
  probeMs: number;
  /** Probes in flight. */
  probes: number;
}

/**
 * Distinguishes a request that is too slow from a model that is down: after a timeout, a tiny probe shows whether the
 * model answers other requests. Until it does, it gets no real prompts, because each may be charged without an answer.
 */
export class TimeoutProber {
  readonly #calls: PaidCalls;
  readonly #suspects = new Map<string, Suspect>();
  /** The request behind each timeout. */
  readonly #requests = new WeakMap<MeshError, PaidCall<unknown>>();

  constructor(calls: PaidCalls) {
    this.#calls = calls;
  }

  /** @throws MeshError as `PaidCalls.call` */
  async call<T>(paid: PaidCall<T>): Promise<PaidCompletion<T>> {
    const name = modelIdOf(paid.choice);
    const suspect = this.#suspects.get(name);
    // One task waits for a model that is down; the others move on to the next model.
    if (suspect?.failure !== undefined && suspect.probes > 0) throw suspect.failure;
    if (suspect !== undefined) await this.#probe(paid);
    try {
      return await this.#calls.call(paid);
    } catch (error) {
      if (isTimeout(error)) {
        this.#suspects.getOrInsertComputed(name, createSuspect);
        this.#requests.set(error, paid);
      }
      throw error;
    }
  }

  /** Returns `tooSlowError` for a timeout of a model that answers others, and any other error as it is. */
  async classify(error: MeshError, signal: AbortSignal): Promise<MeshError> {
    const paid = this.#requests.get(error);
    if (paid === undefined || signal.aborted) return error;
    const probe = (probeSignal: AbortSignal) =>
      this.#probe({ ...paid, request: { ...paid.request, signal: probeSignal } });
    try {
      await untilAborted(probe, { signal, model: paid.choice.model });
    } catch (failure) {
      if (!isModelFailure(failure)) throw failure;
      return hasCode(failure, 'model-unavailable') ? error : failure;
    }
    return tooSlowError(
      paid.choice.model,
      `${error.facts.problem}, although the model responds to other requests`,
      TIMEOUT_FIX,
    );
  }

  /** @throws MeshError as `PaidCalls.call`, but a refusal counts as an answer */
  async #probe({ choice, request: { modelClass, spender, signal }, tally }: PaidCall<unknown>): Promise<void> {
    const name = modelIdOf(choice);
    const suspect = this.#suspects.get(name) ?? createSuspect();
    const messages = [{ role: 'user', text: 'Answer with one word: ok' }] as const;
    const request = { messages, modelClass, signal, spender };
    const timeoutMs = Math.min(suspect.probeMs, choice.timeoutMs);
    suspect.probes += 1;
    try {
      await this.#calls.call({ choice: { ...choice, maxTokens: PROBE_TOKENS, timeoutMs }, modelClass, request, tally });
    } catch (error) {
      if (hasCode(error, 'model-unavailable') && !signal.aborted) {
        suspect.failure = error;
        suspect.probeMs = 2 * timeoutMs;
      }
      if (!hasCode(error, 'model-refused')) throw error;
    } finally {
      suspect.probes -= 1;
    }
    this.#suspects.delete(name);
  }
}

function createSuspect(): Suspect {
  return { probeMs: FIRST_PROBE_MS, probes: 0 };
}
