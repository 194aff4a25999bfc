import type { Concern } from '#protocols/api/operator.ts';
import { GENERALS, hasTrait, resolveGeneralName } from '#protocols/generals.ts';
import { parseForgeHost, toForgeHost, withoutHost } from '#protocols/repositories/repository-name.ts';
import {
  isOwnerAndName,
  readRepositoryName,
  readRepositoryPattern,
} from '#protocols/repositories/repository-pattern.ts';
import { findNearest } from '#protocols/settings/nearest.ts';
import type { Settings } from './config.ts';
import { listToolNames } from './node-tools.ts';
import { findPathsWithVariables } from './path-variables.ts';

/**
 * Returns a warning for each setting that probably does not do what its author intended. Existing nodes run with such
 * settings, so they are not rejected.
 * @param offered generals of other nodes, as far as they are known
 */
export function findSettingsConcerns(settings: Settings, offered: readonly string[] = []): Concern[] {
  return [
    ...checkBudgetGenerals(settings, offered),
    ...checkBudgetRepositories(settings),
    ...checkUnexpandedPaths(settings),
    ...checkTools(settings),
    ...checkCodeForges(settings),
    ...checkDocsRuns(settings),
    ...checkGiteaToken(settings),
    ...checkGiteaWebhooks(settings),
  ];
}

function checkBudgetGenerals({ model, generals, routes }: Settings, offered: readonly string[]): Concern[] {
  const routed = routes.flatMap((route) => [route, ...(route.variants ?? [])]).flatMap(({ generals = [] }) => generals);
  const known = [...[...GENERALS, ...generals].map(({ name }) => name), ...routed, ...offered];
  return Object.keys(model.budgets.generals)
    .filter((name) => !known.includes(resolveGeneralName(name.toLowerCase())))
    .map((name) => {
      const guess = findNearest(name, known) ?? findNearest(`${name}-general`, known);
      const fix = guess === undefined ? 'Use a name that `mindmesh generals` lists.' : `Did you mean ${guess}?`;
      return warning(`model.budgets.generals.${name} has no effect: this node knows no general of that name`, fix);
    });
}

function checkBudgetRepositories({ model }: Settings): Concern[] {
  const fix = 'Use OWNER/NAME, or OWNER/* for each repository of an owner.';
  return Object.keys(model.budgets.repositories)
    .filter((name) => !isOwnerAndName(readRepositoryPattern(name)))
    .map((name) => warning(`model.budgets.repositories.${name} has no effect: it is not a valid repository name`, fix));
}

function checkCodeForges({ node, alerts, gitea, github }: Settings): Concern[] {
  if (alerts.repositories.length > 0 && !node.roles.includes('general')) {
    const fix = 'Set it on a node that runs generals and has a forge credential. That node reads for all clusters.';
    return [warning('alerts.repositories has no effect: this node has no generals', fix)];
  }
  const host = gitea.url !== undefined && gitea.token !== undefined ? toForgeHost(gitea.url) : undefined;
  const hasGitHub = (github.app ?? github.token) !== undefined;
  return alerts.repositories.flatMap((entry) => {
    const pattern = readRepositoryPattern(entry);
    const forge = parseForgeHost(pattern);
    const isOnGitea =
      host !== undefined && (pattern.startsWith('**') || parseForgeHost(readRepositoryName(entry)) === host);
    if (isOnGitea || (hasGitHub && forge === undefined)) return [];
    const keys = forge === undefined ? 'github.token or github.app' : 'gitea.url and gitea.token';
    return warning(
      `alerts.repositories: ${entry} has no effect: this node has no credential for ${forge ?? 'GitHub'}`,
      host === undefined
        ? `Set ${keys}, or list it on a node that has the credential.`
        : `If it is on ${host}, change it to ${host}/${withoutHost(pattern)}. Otherwise, list it on a node that has the credential.`,
    );
  });
}

function checkDocsRuns({ runs, routes }: Settings): Concern[] {
  const isDisabled = routes.some(({ name, generals }) => name === 'pr-merged' && generals.length === 0);
  const hasOwnRoute = routes.some(({ generals }) => generals.some((name) => hasTrait(name, 'updates-docs')));
  if (!isDisabled || hasOwnRoute || !runs.some(({ from }) => from.includes('merges'))) return [];
  return [
    warning(
      'runs: `from: [merges]` has no effect: the route pr-merged sends merges to no general',
      'Delete the line of pr-merged under routes, and restart the orchestrators.',
    ),
  ];
}

function checkGiteaToken({ gitea }: Settings): Concern[] {
  if (gitea.token === undefined || gitea.url !== undefined) return [];
  return [warning('gitea.token has no effect without a URL', 'Set gitea.url, or remove the token.')];
}

function checkGiteaWebhooks({ node, gitea, ingest }: Settings): Concern[] {
  if (!node.roles.includes('aggregator') || ingest.gitea.secrets.length === 0 || gitea.token !== undefined) return [];
  return [
    warning(
      'every author on Gitea is treated as untrusted: this aggregator has no token to look up write permissions',
      'Set gitea.url and gitea.token on this node.',
    ),
  ];
}

function checkUnexpandedPaths(settings: Settings): Concern[] {
  return findPathsWithVariables(settings).map(({ key, path, variable }) =>
    warning(
      `${key} is ${path}: ${variable} was not expanded, and is used as a directory name`,
      'Stop the node, move the contents of that directory to the intended location, and remove the directory. Then write the path in full or with ~.',
    ),
  );
}

function checkTools({ node, tools }: Settings): Concern[] {
  const { kubernetes, prometheus } = tools;
  const unused = [
    !node.roles.includes('general') &&
      listToolNames(tools).length > 0 &&
      warning('tools has no effect: this node has no generals', 'Configure tools on the nodes that run generals.'),
    !kubernetes.enabled &&
      kubernetes.namespaces.length > 0 &&
      warning(
        'tools.kubernetes.namespaces has no effect: the Kubernetes tools are disabled',
        'Set tools.kubernetes.enabled, or remove the namespaces.',
      ),
    prometheus.url === undefined &&
      prometheus.token !== undefined &&
      warning('tools.prometheus.token has no effect without a URL', 'Set tools.prometheus.url, or remove the token.'),
    prometheus.token === undefined &&
      prometheus.username !== undefined &&
      warning(
        'tools.prometheus.username has no effect without a password',
        'Set tools.prometheus.token to the password, or remove the username.',
      ),
  ];
  return unused.filter((concern) => concern !== false);
}

export function warning(problem: string, fix: string): Concern {
  return { level: 'warning', about: 'config', problem, fix };
}
