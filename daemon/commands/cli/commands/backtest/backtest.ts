import {
  BACKTEST_COMMITS,
  type BacktestRequest,
  type BacktestView,
  type SpendingLimit,
} from '#protocols/api/backtest.ts';
import { MeshError } from '#protocols/errors.ts';
import { parseTokenCount } from '#protocols/settings/units.ts';
import { REVIEWER_MODES } from '#protocols/work/review-team.ts';
import type { Config } from '../../../../node/config/config.ts';
import { DEFAULT_MODELS, isOfficialEndpoint } from '../../../../node/config/sections/model-defaults.ts';
import { hasModel, planBacktest, requireModel } from '../../../backtest/backtest.ts';
import { type Args, getList, getString, isOn, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT, REVIEW_EXIT } from '../../exit-codes.ts';
import { createDisplay, parseFormat, print } from '../../format.ts';
import { render } from '../../output/render.ts';
import { createStepProgress } from '../../progress.ts';
import type { Terminal } from '../../terminal.ts';
import { loadReviewConfig, readReviewConfig } from '../review/run-review.ts';
import { backtestRendering, summaryRendering } from './backtest-view.ts';

const NO_KEY_NOTE =
  'No model is configured yet. To start, set OPENAI_API_KEY, or AI_MODEL_PROVIDER=anthropic and ANTHROPIC_API_KEY.';

export const run: CommandHandler = async (args, terminal) => {
  const request = parseRequest(args, terminal.cwd);
  const isDryRun = isOn(args, 'dry-run');
  const loaded = await loadReviewConfig(args, terminal);
  if (!isDryRun) requireModel(loaded);
  // A dry run calls no model, so it can plan for the one that a key would select.
  const withKey = { ...terminal, env: { ...terminal.env, AI_API_KEY: 'placeholder-of-a-dry-run' } };
  const config = hasModel(loaded) ? loaded : await readReviewConfig(args, withKey);
  const signal = terminal.interrupted();
  let progress = createStepProgress(terminal);
  const onProgress = (line: string) => progress.step(line);
  try {
    const backtest = await planBacktest(request, { config, env: terminal.env, signal, onProgress }).finally(
      progress.end,
    );
    const notes = hasModel(loaded) ? listDefaultModelNotes(backtest.plan, args, terminal, config) : [NO_KEY_NOTE];
    const plan = { ...backtest.plan, notes: [...notes, ...backtest.plan.notes] };
    if (isDryRun) {
      await print(plan, backtestRendering, args, terminal);
      return EXIT.ok;
    }
    if (plan.estimate.tokens > 0) {
      await printToStderr(plan, backtestRendering, terminal);
      if (!isOn(args, 'yes') && !(await confirm(terminal, signal))) return EXIT.failed;
      terminal.stderr.write('\n');
    }
    progress = createStepProgress(terminal);
    const view = await backtest.run().finally(progress.end);
    await print(view, backtestRendering, args, terminal);
    // The output is for a program, but its log should still show the outcome.
    if (!['table', 'wide'].includes(parseFormat(args))) await printToStderr(view, summaryRendering, terminal);
    if (signal.aborted) return REVIEW_EXIT.interrupted;
    return view.state === 'complete' ? EXIT.ok : REVIEW_EXIT.incomplete;
  } catch (error) {
    if (signal.aborted) return REVIEW_EXIT.interrupted;
    throw error;
  }
};

function listDefaultModelNotes(plan: BacktestView, args: Args, { env }: Terminal, { model }: Config): string[] {
  const { small, large } = DEFAULT_MODELS[model.provider];
  const isNamed = Boolean(getString(args, 'model') ?? env.AI_MODEL_NAME);
  if (isNamed || isOfficialEndpoint(model) || plan.model !== `${model.provider}/${small}`) return [];
  return [
    `With a custom URL, the default is the small model ${small}. To measure another, add --model, such as --model ${large}.`,
  ];
}

function parseRequest(args: Args, cwd: string): BacktestRequest {
  const { culprits, others, max } = BACKTEST_COMMITS;
  const fixes = getList(args, 'fix');
  if (fixes.length > max) throw usageError(`a backtest takes at most ${max} fixes, not ${fixes.length}`);
  const parseCount = (name: string, least: number, fallback: number) => {
    const count = Number(getString(args, name) ?? fallback);
    if (count >= least && count <= max) return count;
    throw usageError(`--${name} takes a number from ${least} to ${max}, not ${count}`);
  };
  return {
    cwd,
    fixes,
    culprits: parseCount('limit', 1, fixes.length > 0 ? max : culprits),
    others: parseCount('others', 0, fixes.length > 0 ? 0 : others),
    generals: getList(args, 'general').flatMap((text) => text.split(',')),
    reviewers: REVIEWER_MODES.find((mode) => mode === getString(args, 'reviewers')),
    judge: getString(args, 'judge') || undefined,
    limit: parseLimit(args),
  };
}

function parseLimit(args: Args): SpendingLimit | undefined {
  const parse = (name: string, takes: string, toNumber: (text: string) => number | undefined) => {
    const text = getString(args, name);
    if (text === undefined) return undefined;
    const value = toNumber(text) ?? 0;
    if (value > 0) return value;
    throw usageError(`--${name} takes ${takes}, not ${text || 'an empty value'}`);
  };
  const usd = parse('max-cost', 'a number above 0, without a unit', (text) =>
    /^\d*\.?\d+$/.test(text) ? Number(text) : undefined,
  );
  const tokens = parse('max-tokens', 'a number above 0, like 500k or 2M', parseTokenCount);
  return (usd ?? tokens) === undefined ? undefined : { usd, tokens };
}

/** @throws MeshError `usage` without a terminal */
async function confirm({ stdin, stderr }: Terminal, signal: AbortSignal): Promise<boolean> {
  if (!stdin.isTTY || !stderr.isTTY) {
    const problem = 'a backtest costs money, and there is no terminal to ask for confirmation';
    throw new MeshError('usage', { problem }, { fix: 'Check the estimate, and add --yes.' });
  }
  const answer = await stdin.prompt('\nStart the backtest? [y/N] ', { isSecret: false, signal });
  const isConfirmed = /^y(?:es)?$/i.test(answer?.trim() ?? '');
  if (!isConfirmed) stderr.write(`${answer === undefined ? '\n' : ''}Not started. No model was called.\n`);
  return isConfirmed;
}

async function printToStderr(
  view: BacktestView,
  rendering: typeof backtestRendering,
  terminal: Terminal,
): Promise<void> {
  const { stderr } = terminal;
  stderr.write(await render(view, 'table', rendering, createDisplay({ ...terminal, stdout: stderr })));
}
