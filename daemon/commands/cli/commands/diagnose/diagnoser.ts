import { KeyedMutex } from '#lib/keyed-mutex.ts';
import type { Diagnoser } from '../../../../adapters/mcp/diagnose-tool.ts';
import { formatForAgent } from '../../../diagnose/agent-text.ts';
import { diagnose } from '../../../diagnose/diagnose.ts';
import type { Args } from '../../args.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { useNetwork } from '../../network.ts';
import type { Terminal } from '../../terminal.ts';
import { namesConfig } from './inquiry.ts';
import { readConnectOptions } from './options.ts';

/** Serves the tool `diagnose` of `mindmesh mcp`. Only the person's command line chooses the cluster and the user. */
export function createDiagnoser(args: Args, terminal: Terminal): Diagnoser {
  useNetwork(terminal);
  const run: Diagnoser = async ({ object = '', selector, namespace, allNamespaces = false }, signal) => {
    signal.throwIfAborted();
    const { kubernetes } = (await loadCliSettings(args, terminal)).settings.tools;
    // The agent can write a file into its working directory, which may restrict the tool but must not show values.
    const settings = namesConfig(args, terminal) ? kubernetes : { ...kubernetes, showValues: [] };
    const operands = object.split(/\s+/).filter(Boolean);
    const request = { ...readConnectOptions(args), operands, selector, namespace, isAllNamespaces: allNamespaces };
    return formatForAgent(await diagnose(request, { settings, signal, isForAgent: true, onProgress: () => undefined }));
  };
  // Each call has its own reader, so concurrent calls would multiply the limit on requests.
  const calls = new KeyedMutex();
  return (request, signal) => calls.run('', () => run(request, signal));
}
