import { maskText } from '#agents/context/tools/node-tool.ts';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { joinShellWords } from '#lib/shell-words.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { ConnectRequest } from './connect.ts';
import type { Terms } from './terms.ts';

/** A pasted command must reach the cluster that was read, as the same user. */
export function aimCommand(command: string, { kubeconfig, context, as, asGroups = [] }: ConnectRequest): string {
  const flags = [
    ...Object.entries(omitUndefined({ kubeconfig, context, as })).flatMap(([name, value]) => [`--${name}`, value]),
    ...asGroups.flatMap((group) => ['--as-group', group]),
  ];
  return command.replace(/(?<=^|`)kubectl(?= )/g, () => joinShellWords(['kubectl', ...flags]));
}

/** A cluster reader wraps the errors of its requests for a model. */
export function findClusterError(error: unknown): MeshError | undefined {
  if (hasCode(error, 'cluster-refused') || hasCode(error, 'cluster-unavailable')) return error;
  return error instanceof Error ? findClusterError(error.cause) : undefined;
}

/** The default fixes are for the operator of a node. The words of a server or a credential plugin are masked. */
export function withOwnFix(thrown: unknown, connection: ConnectRequest, redact: Redact, terms: Terms): unknown {
  if (hasCode(thrown, 'not-found')) {
    const { what = '', id = '' } = thrown.facts;
    return new MeshError('not-found', { what, id }, { cause: thrown, fix: aimCommand(thrown.fix, connection) });
  }
  if (hasCode(thrown, 'usage')) {
    const fix = aimCommand(maskText(thrown.fix, redact), connection);
    return new MeshError('usage', { problem: maskText(thrown.message, redact) }, { cause: thrown, fix });
  }
  const error = findClusterError(thrown) ?? (hasCode(thrown, 'tool-failed') ? thrown : undefined);
  if (error === undefined) return thrown;
  const { request = 'GET', status } = error.facts;
  const problem = maskText(String(error.facts.problem), redact);
  const check = `Run \`${aimCommand('kubectl get pods', connection)}\`, which also lets a credential plugin sign you in`;
  if (status === undefined) {
    const fix = `${check}. If that fails too, check your network and the server in the kubeconfig.`;
    return new MeshError('cluster-unavailable', { request, problem }, { cause: error, fix });
  }
  const fix =
    status === 403
      ? `Pass a namespace that you may read with ${terms.namespace}, or ask an administrator for the role \`view\` there.`
      : `${check}, or renew the credentials in the kubeconfig.`;
  return new MeshError('cluster-refused', { request, status, problem, fix }, { cause: error });
}
