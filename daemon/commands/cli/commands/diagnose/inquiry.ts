import { MeshError } from '#protocols/errors.ts';
import type { ToolSettings } from '../../../../node/config/sections/tools.ts';
import type { DiagnoseOptions } from '../../../diagnose/diagnose.ts';
import { type Args, getString, isOn } from '../../args.ts';
import type { Terminal } from '../../terminal.ts';
import { MAX_SYMPTOM_CHARS } from './options.ts';

/** A file that only lies in the working directory is not the person's choice. */
export function namesConfig(args: Args, { env }: Terminal): boolean {
  return getString(args, 'config') !== undefined || Boolean(env.MINDMESH_CONFIG);
}

/**
 * Returns what a model is asked with, if the person has asked for one.
 * @throws MeshError `usage`
 */
export async function loadInquiry(
  args: Args,
  terminal: Terminal,
  tools: ToolSettings,
): Promise<DiagnoseOptions['inquiry']> {
  // A key in the environment is no consent: it may be there for reviews, or for another program.
  const asksModel = isOn(args, 'explain') || (getString(args, 'model') ?? getString(args, 'model-url')) !== undefined;
  const symptom = getString(args, 'symptom');
  if (symptom !== undefined) checkSymptom(symptom, asksModel);
  if (!asksModel) return undefined;
  const config = await (await import('../review/run-review.ts')).loadReviewConfig(args, terminal);
  if (!namesConfig(args, terminal)) return { config, symptom };
  // `config` has no tools if a secret of the node is unreadable.
  if (config.tools.prometheus.url !== undefined) return { config, symptom, prometheus: config.tools.prometheus };
  const { token, ...prometheus } = tools.prometheus;
  if (token === undefined || prometheus.url === undefined) return { config, symptom, prometheus };
  terminal.stderr.write(
    'warning: the model cannot query Prometheus, because a secret of the configuration is unreadable\n' +
      'fix: Pass a file with only `model` and `tools`, or run `mindmesh config validate` to find the secret.\n',
  );
  return { config, symptom };
}

function checkSymptom(symptom: string, asksModel: boolean): void {
  if (!asksModel) {
    const fix = 'Add --explain to send the symptom and cluster data to your model, or omit --symptom.';
    throw new MeshError('usage', { problem: '--symptom requires a model' }, { fix });
  }
  if (symptom.length <= MAX_SYMPTOM_CHARS) return;
  const problem = `--symptom has ${symptom.length} characters, which exceeds the limit of ${MAX_SYMPTOM_CHARS}`;
  throw new MeshError('usage', { problem }, { fix: 'Shorten it. The model reads the logs itself.' });
}
