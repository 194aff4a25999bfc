import { getList, isOn } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliConfig } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { useNetwork } from '../../network.ts';
import { createProgress } from '../../progress.ts';
import { evaluationRendering } from './eval-view.ts';

/** Evaluates generals on the cases in their directories. Exits with 1 if one scores below its threshold. */
export const run: CommandHandler = async (args, terminal) => {
  useNetwork(terminal);
  const { config } = await loadCliConfig(args, terminal);
  const { evaluateGenerals } = await import('../../../offline/evaluate.ts');
  const progress = createProgress(terminal, 'eval', 'generals');
  const views = await evaluateGenerals({
    config,
    names: getList(args, 'which').flatMap((text) => text.split(',')),
    isRulesOnly: isOn(args, 'rules'),
    signal: terminal.interrupted(),
    onProgress: (done, total) => progress.update(done, total),
  }).finally(() => progress.end());
  await print(views, evaluationRendering, args, terminal);
  return views.every(({ ok }) => ok) ? EXIT.ok : EXIT.failed;
};
