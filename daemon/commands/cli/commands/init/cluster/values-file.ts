import { dirname, join } from 'node:path';
import { joinShellWords } from '#lib/shell-words.ts';
import { MeshError } from '#protocols/errors.ts';
import { isDirectory } from '../../../../../node/config/definition-files.ts';
import { resolveArgPath } from '../../../../../node/config/paths.ts';
import { usageError } from '../../../args.ts';
import type { Terminal } from '../../../terminal.ts';
import { type HelmValues, readValues, SHARED } from './helm-values.ts';

// compat: 0.5.0 wrote this comment into values whose settings are a copy of the mindmesh.yaml beside them.
const COPY_MARK = '`mindmesh init` writes `settings` from mindmesh.yaml';

/**
 * Reads the file that `--helm` names. Returns undefined if it is new.
 * @throws MeshError `usage` for a directory, `setup-failed` if the settings are still in a `mindmesh.yaml`
 */
export async function openValuesFile(path: string, terminal: Terminal): Promise<HelmValues | undefined> {
  const file = findValuesFile(path, terminal);
  const values = await readValues(resolveArgPath(file, terminal));
  if (values?.text.includes(COPY_MARK) && values.at(...SHARED) === undefined) {
    const fix = 'Follow these steps on the machine that has the keys. Nothing was changed.';
    throw new MeshError('setup-failed', { problem: describeMove(file), fix });
  }
  if (file !== path)
    throw usageError(`--helm takes a YAML file, not a directory: pass ${joinShellWords(['--helm', file])}`);
  return values;
}

/** Returns the file that the user means, who may have named its directory. */
export function findValuesFile(path: string, terminal: Terminal): string {
  return /\.ya?ml$/i.test(path) && !isDirectory(resolveArgPath(path, terminal)) ? path : join(path, 'values.yaml');
}

function describeMove(file: string): string {
  const [settings, keys] = [join(dirname(file), 'mindmesh.yaml'), join(dirname(file), 'keys')];
  const copiedKeys = join(keys, 'values.yaml');
  return [
    `${file} has only a copy of the settings. This move to one file keeps the keys and the data:`,
    `1. In ${file}, replace the content of \`settings\` with \`shared:\` and, indented below that, the content of ${settings}.`,
    `2. Delete ${settings} and ${copiedKeys}.`,
    `3. If your nodes are not in the namespaces mindmesh and mindmesh-agents, name yours in the value \`namespaces\`.`,
    `4. If ${join(keys, 'tailnet-options')} exists, add its URL as the value \`tailnet.loginServer\`.`,
    `5. Run: ${joinShellWords(['mindmesh', 'init', '--helm', file])} && ${joinShellWords(['kubectl', 'apply', '-k', keys])}`,
    `6. Run your Helm command without ${copiedKeys}. Keep its --namespace, if it has one.`,
  ].join('\n  ');
}
