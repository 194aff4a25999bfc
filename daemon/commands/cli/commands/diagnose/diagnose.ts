import type { DiagnosisView } from '#protocols/api/diagnosis.ts';
import { hasCode } from '#protocols/errors.ts';
import { diagnose } from '../../../diagnose/diagnose.ts';
import { type Args, getList, getString, isOn } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { EXIT, REVIEW_EXIT } from '../../exit-codes.ts';
import { parseFormat, print } from '../../format.ts';
import { createStepProgress } from '../../progress.ts';
import { reportError } from '../../report-error.ts';
import type { Terminal } from '../../terminal.ts';
import { loadInquiry } from './inquiry.ts';
import { readConnectOptions } from './options.ts';
import { parseValueRule } from './value-rules.ts';
import { diagnosisRendering, leadsRendering } from './view.ts';

export const run: CommandHandler = async (args, terminal) => {
  const signal = terminal.interrupted();
  try {
    const { state, leads } = await printDiagnosis(args, terminal, signal);
    if (signal.aborted) return REVIEW_EXIT.interrupted;
    if (leads.some(({ isStrong }) => isStrong)) return EXIT.failed;
    return state === 'complete' ? EXIT.ok : REVIEW_EXIT.incomplete;
  } catch (error) {
    if (signal.aborted) return REVIEW_EXIT.interrupted;
    const code = reportError(error, { json: parseFormat(args) === 'json' }, terminal);
    if (hasCode(error, 'cluster-unknown')) return EXIT.usage;
    if (hasCode(error, 'cluster-refused') && [401, 403].includes(Number(error.facts.status))) return EXIT.notAllowed;
    // A script must be able to tell a failure from a strong lead.
    return code === EXIT.failed ? REVIEW_EXIT.incomplete : code;
  }
};

async function printDiagnosis(args: Args, terminal: Terminal, signal: AbortSignal): Promise<DiagnosisView> {
  const request = {
    ...readConnectOptions(args),
    operands: [...getList(args, 'object'), ...getList(args, 'names')],
    selector: getString(args, 'selector'),
    namespace: getString(args, 'namespace'),
    isAllNamespaces: isOn(args, 'all-namespaces'),
  };
  const rules = getList(args, 'show-values').map(parseValueRule);
  const { tools } = (await loadCliSettings(args, terminal)).settings;
  const settings = { ...tools.kubernetes, showValues: [...tools.kubernetes.showValues, ...rules] };
  const inquiry = await loadInquiry(args, terminal, tools);
  const isForPeople = ['table', 'wide'].includes(parseFormat(args));
  let progress = createStepProgress(terminal);
  const onLeads = async (view: DiagnosisView) => {
    if (!isForPeople) return;
    progress.end();
    await print(view, leadsRendering, args, terminal);
    progress = createStepProgress(terminal);
  };
  const view = await diagnose(request, {
    settings,
    inquiry,
    signal,
    onLeads,
    onProgress: (line) => progress.step(line),
  }).finally(() => progress.end());
  await print(view, diagnosisRendering, args, terminal);
  return view;
}
