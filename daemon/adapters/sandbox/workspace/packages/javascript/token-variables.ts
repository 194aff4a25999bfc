import { TOKEN_PLACEHOLDER } from '../../registries/login.ts';
import type { Project } from '../ecosystem.ts';

export const REGISTRY_SETTINGS_FILE = /(?:^|\/)\.(?:npmrc|yarnrc(?:\.yml)?)$/;
const LOGIN_VARIABLE = /(?:_auth(?:Token)?|_password|:username|npmAuth(?:Token|Ident))\W{1,8}\$\{(\w{1,100})\}/g;
const MAX_VARIABLES = 20;

/** Sets the variables from which a repository's settings take a login: without them, yarn and pnpm reject the file. */
export function buildTokenVariables(project: Project): Record<string, string> {
  const texts = project.paths.filter((path) => REGISTRY_SETTINGS_FILE.test(path)).map((path) => project.text(path));
  const names = new Set([...texts.join('\n').matchAll(LOGIN_VARIABLE)].flatMap(([, name]) => name ?? []));
  return Object.fromEntries([...names].slice(0, MAX_VARIABLES).map((name) => [name, TOKEN_PLACEHOLDER]));
}
