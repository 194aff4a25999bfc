import { ignoreError } from '#lib/ignore-error.ts';
import type { TestCheckView } from '#protocols/api/test-check.ts';
import { getList, getString, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT, REVIEW_EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { FORMATS } from '../../output/rendering.ts';
import { createStepProgress } from '../../progress.ts';
import { testCheckRendering } from '../../views/test-check.ts';
import { loadReviewConfig } from './run-review.ts';

const EXIT_CODES: Readonly<Record<TestCheckView['result'], number>> = {
  works: EXIT.ok,
  'not-run': EXIT.failed,
  inconclusive: REVIEW_EXIT.incomplete,
};
const REVIEW_OPTIONS = [
  'staged',
  'base',
  'prove',
  'post',
  'fail-on',
  'require-model',
  'allow-no-model',
  'reviewers',
  'general',
];

export const runTestCheck: CommandHandler = async (args, terminal) => {
  const [operand, format = 'table'] = [getString(args, 'url'), getString(args, 'output')];
  const [url, path] = /^(https?:\/\/[^#]*)(?:#(.*))?/.exec(operand ?? '')?.slice(1) ?? [];
  const refused = url === undefined ? [...REVIEW_OPTIONS, 'head'] : REVIEW_OPTIONS;
  const other = refused.find((name) => args[name] !== false && getList(args, name).length > 0);
  if (other !== undefined) throw usageError(`--check-tests cannot be combined with --${other}`);
  if (!FORMATS.some((each) => each === format)) throw usageError(`--check-tests has no output format ${format}`);
  const config = await loadReviewConfig(args, terminal);
  const { checkTests } = await import('../../../review/proof/check-tests.ts');
  const signal = terminal.interrupted();
  const progress = createStepProgress(terminal);
  const { cwd } = terminal;
  const running = checkTests(
    url === undefined
      ? { cwd, file: operand }
      : { cwd, file: path, repository: { url, branch: getString(args, 'head') } },
    { config, env: terminal.env, signal, onProgress: progress.step },
  );
  const view = await ignoreError(running, () => signal.aborted).finally(progress.end);
  if (view === undefined) return REVIEW_EXIT.interrupted;
  await print(view, testCheckRendering, args, terminal);
  return EXIT_CODES[view.result];
};
