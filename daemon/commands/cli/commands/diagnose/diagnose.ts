import type { DiagnosisView } from '#protocols/api/diagnosis.ts';
import { hasCode } from '#protocols/errors.ts';
import { diagnose } from '../../../diagnose/diagnose.ts';
import { type Args, getString, isOn, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { EXIT, REVIEW_EXIT } from '../../exit-codes.ts';
import { parseFormat, print } from '../../format.ts';
import { useNetwork } from '../../network.ts';
import { createStepProgress } from '../../progress.ts';
import { reportError } from '../../report-error.ts';
import type { Terminal } from '../../terminal.ts';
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
  const [workload, namespace, kubeconfig, context] = ['workload', 'namespace', 'kubeconfig', 'context'].map((name) =>
    getString(args, name),
  );
  const isAllNamespaces = isOn(args, 'all-namespaces');
  if (isAllNamespaces && (workload ?? namespace) !== undefined)
    throw usageError('-A cannot be combined with a workload or with -n');
  // A key in the environment is no consent: it may be there for reviews, or for another program.
  const asksModel = isOn(args, 'explain') || (getString(args, 'model') ?? getString(args, 'model-url')) !== undefined;
  if (!asksModel) useNetwork(terminal);
  const config = asksModel
    ? await (await import('../review/run-review.ts')).loadReviewConfig(args, terminal)
    : undefined;
  // `config` has no tools if a secret of the node is unreadable.
  const settings = (await loadCliSettings(args, terminal)).settings.tools.kubernetes;
  const isForPeople = ['table', 'wide'].includes(parseFormat(args));
  let progress = createStepProgress(terminal);
  const onLeads = async (view: DiagnosisView) => {
    if (!isForPeople) return;
    progress.end();
    await print(view, leadsRendering, args, terminal);
    progress = createStepProgress(terminal);
  };
  const view = await diagnose(
    { workload, namespace, isAllNamespaces, kubeconfig, context },
    { settings, config, signal, onLeads, onProgress: (line) => progress.step(line) },
  ).finally(() => progress.end());
  await print(view, diagnosisRendering, args, terminal);
  return view;
}
