import { type Args, getList, getString } from '../../args.ts';
import type { Option } from '../../command.ts';

export const MAX_SYMPTOM_CHARS = 2_000;

/** The options of kubectl that choose the cluster and the user. */
export const CONNECT_OPTIONS: readonly Option[] = [
  { name: 'context', type: 'text', value: 'NAME', help: 'kubeconfig context', fallback: 'the current one' },
  { name: 'kubeconfig', type: 'text', value: 'FILE', help: 'kubeconfig', fallback: '$KUBECONFIG, or ~/.kube/config' },
  { name: 'as', type: 'text', value: 'USER', help: 'user or service account to impersonate' },
  { name: 'as-group', type: 'list', value: 'GROUP', help: 'group to impersonate' },
];

export function readConnectOptions(args: Args) {
  const [kubeconfig, context, as] = ['kubeconfig', 'context', 'as'].map((name) => getString(args, name));
  return { kubeconfig, context, as, asGroups: getList(args, 'as-group') };
}
