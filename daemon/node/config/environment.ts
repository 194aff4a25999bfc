import type { Problem } from '#protocols/settings/problem.ts';
import { SECTIONS } from './config.ts';
import type { Setting } from './merge.ts';
import type { ProcessContext, Variable } from './section.ts';

/** Variables that set no key: they choose the file that is loaded and the node that commands talk to. */
export const OTHER_VARIABLES = [
  { name: 'MINDMESH_CONFIG', help: 'The configuration file; --config overrides it.' },
  {
    name: 'ORCHESTRATOR_API_URL',
    help: 'URL of a remote orchestrator for commands to connect to, like https://mindos.example.org; --api-url overrides it.',
  },
  {
    name: 'MINDMESH_TOKEN',
    help: 'Bearer token of the remote orchestrator: the content of its `http.auth.tokenFile`.',
  },
] as const;

/**
 * Every environment variable that sets a key. There is no matching by prefix, because a Service named mindmesh injects
 * MINDMESH_PORT and more.
 */
export const ENVIRONMENT: readonly Variable[] = SECTIONS.flatMap(({ variables }) => variables);

/**
 * Empty variables count as unset, because Compose files pass `NAME=` for variables without a value.
 * @param variables default: those that apply before the model's provider is known
 */
export function readEnvironment(
  context: ProcessContext,
  variables = ENVIRONMENT.filter(({ isAnthropic }) => !isAnthropic),
): { settings: Setting[]; problems: Problem[] } {
  const settings = new Map<string, Setting>();
  const problems: Problem[] = [];
  for (const variable of variables) {
    const text = unquote(context.env[variable.name] ?? '');
    if (text === '') continue;
    const source = { from: 'environment', name: variable.name } as const;
    if (variable.requires !== undefined && !context.env[variable.requires]) {
      problems.push({ source, key: variable.key, text: `has no effect without ${variable.requires}` });
    }
    const value = variable.parse(text, context);
    if (value === undefined || settings.has(variable.key)) continue;
    settings.set(variable.key, { key: variable.key, value, source, hint: findServiceLinkHint(text) });
  }
  return { settings: [...settings.values()], problems };
}

/**
 * Env files may have Windows line endings, and their readers may keep the quotes. A command with spaces keeps its own
 * quotes.
 */
export function unquote(text: string): string {
  const trimmed = text.trim();
  return /^(["'])([^\s"']*)\1$/.exec(trimmed)?.[2] ?? trimmed;
}

function findServiceLinkHint(text: string): string | undefined {
  if (!/^(tcp|udp):\/\//.test(text)) return undefined;
  return 'Kubernetes probably set this variable for a Service of the same name; set enableServiceLinks: false on the Pod';
}
