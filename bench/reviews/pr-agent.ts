// PR-Agent (https://pypi.org/project/pr-agent/) with its defaults, on a local checkout.
import { globSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join, resolve } from 'node:path';
import { DEFAULT_MODELS } from '../../daemon/node/config/sections/model-defaults.ts';
import { CATALOG } from '../../roles/models/catalog.ts';
import { lookUpModel } from '../../roles/models/known-model.ts';
import { BASE_BRANCH, checkOut } from './checkout.ts';
import { InputError } from './input-error.ts';
import { joinMessages, type ModelRequest } from './model-request.ts';
import { type Program, runInTree } from './program.ts';
import { isAnswered, startRecorder } from './recorder.ts';
import { DEFECT } from './scripted-answers.ts';
import { startScriptedModel } from './scripted-model.ts';
import { type Spending, sumSpending } from './spending.ts';
import type { StagedPull } from './staging.ts';

export interface PrAgent {
  readonly command: string;
  /** The copy that comes with LiteLLM. Without it, PR-Agent downloads a tokenizer at its first start. */
  readonly tokenizersDir: string;
  readonly version: string;
}

/** Where a program may write, and the server that it is to ask. */
export interface Surroundings {
  readonly dir: string;
  readonly modelUrl: string;
}

const MODEL = DEFAULT_MODELS.openai.large;
const COMMANDS = ['review', 'improve'] as const;

/** @throws InputError if the program does not start, or could reach a network */
export async function findPrAgent(path: string, dir: string): Promise<PrAgent> {
  if (Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ internal }) => !internal))) {
    const fix = `unshare --map-root-user --net sh -c 'ip link set lo up && npm run bench -- reviews …'`;
    throw new InputError(`--pr-agent starts a foreign program, and only without a network: run ${fix}`);
  }
  const command = resolve(path);
  const fix = '--pr-agent must name bin/pr-agent of a virtual environment';
  const [tokenizersDir] = globSync(join(command, '../../lib/*/site-packages/litellm/litellm_core_utils/tokenizers'));
  if (tokenizersDir === undefined) throw new InputError(fix);
  const env = buildEnvironment(tokenizersDir, { dir, modelUrl: 'http://127.0.0.1:1/v1' });
  const program = { command, args: ['--version'], env };
  const { output } = await runInTree(program, dir).catch((error: Error) => ({ output: error.message }));
  const version = /^pr-agent (\S+)$/m.exec(output)?.[1];
  if (version !== undefined) return { command, tokenizersDir, version };
  throw new InputError(`${fix}: ${output.trim()}`);
}

export function buildPrAgentProgram(
  { command, tokenizersDir }: PrAgent,
  name: (typeof COMMANDS)[number],
  surroundings: Surroundings,
): Program {
  return { command, args: ['--pr_url', BASE_BRANCH, name], env: buildEnvironment(tokenizersDir, surroundings) };
}

function buildEnvironment(tokenizersDir: string, { dir, modelUrl }: Surroundings): Program['env'] {
  return {
    HOME: dir,
    TIKTOKEN_CACHE_DIR: tokenizersDir,
    CONFIG__GIT_PROVIDER: 'local',
    CONFIG__MODEL: `openai/${MODEL}`,
    // It does not know this model. Its own limit of 32 000 tokens for a prompt stays.
    CONFIG__CUSTOM_MODEL_MAX_TOKENS: String(lookUpModel(MODEL, CATALOG).context),
    // The only value that a reasoning model accepts.
    CONFIG__TEMPERATURE: '1',
    CONFIG__FALLBACK_MODELS: '[]',
    CONFIG__PROPAGATE_TOOL_ERRORS: 'true',
    OPENAI__KEY: 'none',
    OPENAI__API_BASE: modelUrl,
    OPENAI_BASE_URL: modelUrl,
    GITHUB__BASE_URL: modelUrl,
    // Otherwise LiteLLM downloads its prices at every start.
    LITELLM_LOCAL_MODEL_COST_MAP: 'True',
  };
}

/** Runs `review` and `improve` on each pull request. @throws Error if one of them fails */
export async function measurePrAgent(
  prAgent: PrAgent,
  pulls: readonly StagedPull[],
  { dir, findsDefect, signal }: { readonly dir: string; readonly findsDefect: boolean; readonly signal: AbortSignal },
): Promise<readonly Spending[]> {
  using stack = new DisposableStack();
  const model = await startScriptedModel({ answer: (request) => answerPrAgent(request, findsDefect) });
  stack.defer(() => model.stop());
  const recorder = await startRecorder(model.url);
  stack.defer(() => recorder.stop());
  const spendings: Spending[] = [];
  for (const pull of pulls) {
    signal.throwIfAborted();
    const tree = await checkOut(pull, dir);
    model.clearCache();
    // The two have no prefix in common, so their order changes no price.
    const programs = COMMANDS.map((name) => buildPrAgentProgram(prAgent, name, { dir, modelUrl: recorder.url }));
    const exits = await Promise.all(programs.map((program) => runInTree(program, tree, signal)));
    const calls = recorder.take();
    if (exits.some(({ code }) => code !== 0) || calls.length < COMMANDS.length || !calls.every(isAnswered)) {
      throw new Error(`PR-Agent failed at ${pull.name}:\n${exits.map(({ output }) => output).join('\n')}`);
    }
    spendings.push(sumSpending(calls));
  }
  return spendings;
}

/** Tells its three prompts apart by the example of an answer in their instructions. */
function answerPrAgent({ messages }: ModelRequest, findsDefect: boolean): string {
  const instructions = joinMessages(messages.filter(({ role }) => role === 'system'));
  const question = joinMessages(messages.filter(({ role }) => role !== 'system'));
  if (!instructions.includes('code_suggestions:')) {
    return 'review:\n  relevant_tests: "No"\n  key_issues_to_review: []\n  security_concerns: "No"\n';
  }
  const [, path, line] = /^## File: '(.+)'$[\s\S]*?^(?:\d+ )?\+(.*\S.*)$/m.exec(question) ?? [];
  if (!findsDefect || path === undefined) return 'code_suggestions: []\n';
  const suggestion = instructions.includes('suggestion_score:')
    ? {
        suggestion_summary: DEFECT.title,
        relevant_lines_start: 1,
        relevant_lines_end: 1,
        suggestion_score: 8,
        why: DEFECT.detail,
      }
    : {
        language: 'text',
        existing_code: line,
        suggestion_content: DEFECT.detail,
        improved_code: `${line} // checked`,
        one_sentence_summary: DEFECT.title,
        label: 'possible issue',
      };
  const fields = Object.entries({ relevant_file: path, ...suggestion });
  return `code_suggestions:\n- ${fields.map(([name, value]) => `${name}: ${JSON.stringify(value)}`).join('\n  ')}\n`;
}
