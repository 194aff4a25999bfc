import type { Environment } from '../../../../network/settings.ts';
import type { RegistryAccess } from '../registry.ts';
import { withoutUserFiles } from './user-files.ts';

const PUBLIC_HINT = ' (a public repository gets only the logins in variables)';

/**
 * Returns the registries of the node that one repository may use. Test output of a public repository is public, so it
 * gets no login that the node's user stored for other work.
 * @param isPublic called only if there is such a login
 */
export async function readRepositoryAccess(
  read: (env: Environment) => RegistryAccess,
  env: Environment,
  isPublic: () => Promise<boolean>,
): Promise<RegistryAccess> {
  const [all, explicit] = [read(env), read(withoutUserFiles(env))];
  const toText = ({ logins }: RegistryAccess) => logins.map((each) => `${each.prefix} ${each.authorization}`).join();
  if (all.logins.length === 0 || toText(all) === toText(explicit) || !(await isPublic())) return all;
  return { ...explicit, hints: { allow: all.hints.allow + PUBLIC_HINT, login: all.hints.login + PUBLIC_HINT } };
}
