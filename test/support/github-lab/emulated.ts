import { createEmulator } from 'emulate';
import { ACCOUNTS, APP } from './accounts.ts';

const ALIASES = 100;

/**
 * Gap: `emulate` allows a token 5 000 requests an hour, and counts those that the lab makes to build its answers and
 * webhooks. Limits are the job of `Quota`, so the lab takes turns with several tokens for each account.
 */
export function listAliases(token: string): string[] {
  return Array.from({ length: ALIASES }, (_, i) => (i === 0 ? token : `${token}-${i}`));
}

/**
 * Starts `emulate`, which stores users, Apps and their tokens, issues, comments, labels, pull requests, check runs and
 * webhooks.
 */
export async function startEmulated(repositories: readonly string[]) {
  const owners = [...new Set(repositories.map((name) => name.split('/')[0] ?? ''))];
  const names = Object.values(ACCOUNTS).map(({ login }) => login);
  const members = Object.values(ACCOUNTS).filter(({ mayWrite }) => mayWrite);
  const permissions = Object.fromEntries(
    ['issues', 'pull_requests', 'contents', 'checks', 'statuses', 'deployments', 'administration'].map((name) => [
      name,
      'write',
    ]),
  );
  const server = await createEmulator({
    service: 'github',
    port: 0,
    seed: {
      tokens: Object.fromEntries(
        Object.values(ACCOUNTS).flatMap(({ token, login }) =>
          listAliases(token).map((alias) => [alias, { login, scopes: ['repo'] }]),
        ),
      ),
      github: {
        users: names.map((login) => ({ login, email: `${login}@example.org` })),
        orgs: owners.map((login) => ({
          login,
          members: members.map((each) => ({ login: each.login, role: each.login === 'alice' ? 'admin' : 'member' })),
        })),
        repos: repositories.map((full) => ({ owner: full.split('/')[0], name: full.split('/')[1] })),
        apps: [
          {
            app_id: APP.id,
            slug: APP.slug,
            name: 'My mesh',
            permissions: { ...permissions, metadata: 'read' },
            installations: owners.map((owner, i) => ({ installation_id: APP.installation + i, account: owner })),
          },
        ],
      },
    },
  });
  const key = server.generatedSecrets.find(({ kind }) => kind === 'github.app_private_key')?.value ?? '';
  return { url: server.url, privateKey: key, close: () => server.close() };
}
