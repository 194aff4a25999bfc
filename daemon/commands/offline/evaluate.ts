import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import * as z from 'zod';
import { createAgentHandler, createDefaultParts, type HandlerParts } from '#agents/handlers.ts';
import { EvalEventSchema, type EvalSet, EvalSetSchema } from '#agents/runtime/eval/cases.ts';
import { evaluate } from '#agents/runtime/eval/evaluate.ts';
import type { EvalView } from '#protocols/api/eval.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { resolveGeneralName } from '#protocols/generals.ts';
import { buildSlotId, parsePeerId } from '#protocols/ids.ts';
import type { Manifest } from '#protocols/manifest.ts';
import { NO_REVIEW_DEFAULTS } from '#protocols/repositories/review-defaults.ts';
import { checkJson, parseJsonObject } from '#protocols/settings/json.ts';
import { decodeText } from '#protocols/settings/text.ts';
import { WorkflowRunner } from '#roles/general/workflow/runner.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import { GovernedModel } from '#roles/models/governed-model.ts';
import type { Model } from '#roles/ports/models/model.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { createRedactor, maskSecrets } from '#roles/text/secrets/redact.ts';
import { createLog } from '../../adapters/runtime/log.ts';
import { createRuntime } from '../../adapters/runtime/runtime.ts';
import { type LoadedGenerals, loadGenerals } from '../../adapters/templates/generals.ts';
import type { Config } from '../../node/config/config.ts';
import { composeEndpoints } from '../../node/endpoints.ts';
import { openProviders } from '../../node/models/model.ts';
import { buildModelPlan, listConfiguredProviders } from '../../node/models/model-plan.ts';
import { collectSecrets } from '../../node/secrets.ts';

export interface EvaluationOptions {
  readonly config: Config;
  /** Names of generals, full or short. Empty: all that have cases. */
  readonly names: readonly string[];
  /** Uses no model. */
  readonly isRulesOnly: boolean;
  readonly signal: AbortSignal;
  /** Called when a general has answered all its cases. */
  readonly onProgress: (done: number, total: number) => void;
}

const BUILT_IN_DIR = fileURLToPath(new URL('../../../templates/generals', import.meta.url));
/** Placeholder, because answering needs no identity. */
const PLACEHOLDER_PEER = parsePeerId('12D3KooWEvaLuationEvaLuationEvaLuationEvaLuationEva');
/** Nothing is stored, so no costs add up and no budget applies. */
const EMPTY_TABLES = { get: () => undefined, range: async () => [] };
const NOOP_METER = { count: () => undefined, observe: () => undefined };

/** @throws MeshError `general-invalid`, `not-found` for a name without cases */
export async function evaluateGenerals(options: EvaluationOptions): Promise<readonly EvalView[]> {
  const { config, names, isRulesOnly, signal, onProgress } = options;
  const runtime = createRuntime(createLog({ level: 'silent' }, { redact: maskSecrets }));
  const redact = createRedactor(collectSecrets(config));
  const own = config.node.generalsDir;
  const folders = await loadGenerals({ own });
  const model = isRulesOnly ? undefined : createModel(config, runtime);
  const sets = loadEvalSets(names, folders, own);
  const { find: findEndpoint } = await composeEndpoints(config);
  const views: EvalView[] = [];
  for (const { manifest, set } of sets) {
    const answer = createAnswerer(manifest, { ...folders, model, findEndpoint, runtime, redact }, config, signal);
    views.push(await evaluate({ manifest, set }, { events: readSharedEvents(), answer }));
    onProgress(views.length, sets.length);
  }
  return views;
}

type AnswerParts = LoadedGenerals & Pick<HandlerParts, 'model' | 'findEndpoint' | 'runtime' | 'redact'>;

/** Answers events like a node without access to anything outside: no tools, nothing recorded, nothing published. */
function createAnswerer(
  { name, specialisations }: Manifest,
  parts: AnswerParts,
  { node }: Config,
  signal: AbortSignal,
) {
  const { org, cluster, region } = node;
  const self = {
    peer: PLACEHOLDER_PEER,
    name: 'evaluation',
    org,
    cluster,
    region,
    roles: [],
    generals: [],
    version: '',
  };
  const own = { ...parts, journal: createNoopJournal(parts.runtime), tables: EMPTY_TABLES, meter: NOOP_METER };
  const handler = createAgentHandler({ ...createDefaultParts(self), ...own, reviewDefaults: NO_REVIEW_DEFAULTS });
  const general = { name, specialisations, concurrency: 1, capacity: 1 };
  const runner = new WorkflowRunner(parts);
  return async (event: Parameters<Parameters<typeof evaluate>[1]['answer']>[0]) => {
    // Without an assignment, some generals would answer as if a client were waiting on a connection.
    const assignment = { eventId: event.id, slot: buildSlotId(name), attempt: 1, isRepeat: false };
    const analysis = await handler(runner, { general, event, assignment, signal });
    const fix = 'An evaluation cannot be approved. Remove this case, or `approval` from the general’s manifest.';
    if (isWait(analysis)) throw new MeshError('approval-wanted', { what: `the work of ${name} on this case` }, { fix });
    return analysis;
  };
}

function createModel({ model }: Config, runtime: Runtime): Model | undefined {
  const offered = listConfiguredProviders(model);
  if (offered.length === 0) return undefined;
  const parts = { journal: createNoopJournal(runtime), tables: EMPTY_TABLES, runtime, meter: NOOP_METER };
  const budgets = { generals: {}, repositories: {} };
  return new GovernedModel(
    { plan: buildModelPlan(model, offered), budgets },
    { ...parts, providers: openProviders(offered, { runtime }) },
  );
}

function createNoopJournal(runtime: Runtime): Journal {
  const epoch = runtime.ulid();
  const position = { origin: PLACEHOLDER_PEER, epoch, seq: 0 };
  return { epoch, append: async () => position, onCommit: () => undefined, read: async () => undefined };
}

interface GeneralEvalSet {
  readonly manifest: Manifest;
  readonly set: EvalSet;
}

function loadEvalSets(
  names: readonly string[],
  { manifests }: LoadedGenerals,
  own: string | undefined,
): GeneralEvalSet[] {
  const wanted = names.length === 0 ? [...manifests.keys()] : names.map(resolveGeneralName);
  return wanted.flatMap((name) => {
    const manifest = manifests.get(name);
    const file = [own, BUILT_IN_DIR]
      .flatMap((dir) => (dir === undefined ? [] : [join(dir, name, 'eval.json')]))
      .find(existsSync);
    if (manifest !== undefined && file !== undefined) return [{ manifest, set: readSet(file) }];
    if (names.length === 0) return [];
    const fix = 'Check the name, and that the general’s directory contains an eval.json.';
    throw new MeshError('not-found', { what: 'general with cases (eval.json)', id: name }, { fix });
  });
}

function readSet(file: string): EvalSet {
  try {
    const text = decodeText(readFileSync(file));
    return checkJson(EvalSetSchema, parseJsonObject(text), text);
  } catch (error) {
    const problem = errorMessage(error);
    throw new MeshError('general-invalid', { file, problem }, { cause: error });
  }
}

function readSharedEvents() {
  const file = join(BUILT_IN_DIR, '_shared', 'events.json');
  return z.record(z.string(), EvalEventSchema).parse(JSON.parse(readFileSync(file, 'utf8')));
}
