/** The launcher puts this before the arguments when it is started as `kubectl-mindmesh`. */
export const KUBECTL_PLUGIN_FLAG = '--kubectl-plugin';

/** `kubectl mindmesh` is the command `diagnose`, so that word is optional. */
export function toDiagnoseArgs(argv: readonly string[]): readonly string[] {
  const [first, ...rest] = argv;
  if (first === '--version') return argv;
  if (first === 'help') return ['diagnose', '--help'];
  return ['diagnose', ...(first === 'diagnose' ? rest : argv)];
}

/** Rewrites the help, so that its usage and examples show the command as the person types it. */
export function toPluginHelp(help: string): string {
  return help.replaceAll('mindmesh diagnose', 'kubectl mindmesh');
}
