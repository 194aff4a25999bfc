import type { Environment } from '../../../network/settings.ts';
import { SANDBOX_HOME } from '../../../sandbox/bubblewrap-args.ts';
import { PROXY_PORT } from '../bridge.ts';
import { Login } from '../login.ts';
import { allow, parseUrls, type RegistryAccess, redirect, removeLogin } from '../registry.ts';
import { readUserFile } from './user-files.ts';

const MAVEN_CENTRAL = 'https://repo.maven.apache.org/maven2/';
const GRADLE_PLUGINS = 'https://plugins.gradle.org/m2/';
const HINTS = {
  allow: "a <repository> of a profile in the node's ~/.m2/settings.xml, or MAVEN_MIRROR_URL",
  login: "a <server> with the id of the repository in the node's ~/.m2/settings.xml",
};
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/** A `<repository>`, `<pluginRepository>` or `<mirror>`. */
interface Repository {
  readonly id: string;
  readonly url: URL;
  readonly mirrorOf?: string;
}

/** Maven's settings also decide what Gradle may read. https://maven.apache.org/settings.html */
export function readJavaAccess(env: Environment): RegistryAccess {
  const settings = readUserFile(env.HOME, '.m2/settings.xml').replaceAll(/<!--.*?-->/gs, '');
  const list = (xml: string, tag: string) => listElements(xml, tag).flatMap((each) => parseRepository(each, env));
  const mirrors = list(settings, 'mirror');
  const own = [...mirrors, ...list(settings, 'repository'), ...list(settings, 'pluginRepository')];
  const named = parseUrls(env.MAVEN_MIRROR_URL);
  const central =
    named.length > 0
      ? named
      : mirrors
          .filter(isMirrorOfCentral)
          .slice(0, 1)
          .map(({ url }) => url);
  const activeIds = listElements(settings, 'activeProfile').map((id) => id.trim());
  const active = listElements(settings, 'profile')
    .filter((each) => activeIds.includes(readProfileId(each)) || readText(each, 'activeByDefault', env) === 'true')
    .join('');
  const sandboxSettings = formatSettings(mirrors, list(active, 'repository'), list(active, 'pluginRepository'));
  return {
    registries: [
      ...[MAVEN_CENTRAL, 'https://repo1.maven.org/maven2/'].map((prefix) =>
        redirect(prefix, central.length > 0 ? central : [MAVEN_CENTRAL]),
      ),
      redirect(GRADLE_PLUGINS, [...central, GRADLE_PLUGINS]),
      ...[...named, ...own.map(({ url }) => url), 'https://services.gradle.org/distributions/'].map(allow),
    ],
    logins: [
      ...named.map((url) => Login.fromUrl(url)),
      ...own.map((each) => findServerLogin(settings, each, env) ?? Login.fromUrl(each.url)),
    ].filter((each) => each !== undefined),
    env: {},
    files: { [`${SANDBOX_HOME}/.m2/settings.xml`]: sandboxSettings },
    hints: HINTS,
  };
}

function isMirrorOfCentral({ mirrorOf = '' }: Repository): boolean {
  const ids = mirrorOf.split(/\s*,\s*/);
  return !ids.includes('!central') && ['central', '*', 'external:*'].some((id) => ids.includes(id));
}

function parseRepository(xml: string, env: Environment): Repository[] {
  const [id = '', address, mirrorOf] = ['id', 'url', 'mirrorOf'].map((tag) => readText(xml, tag, env));
  return parseUrls(address)
    .filter(({ protocol }) => protocol !== 'file:')
    .map((url) => ({ id, url, mirrorOf }));
}

/** The node's settings name both the id and the URL: a repository cannot attract a login by using its id. */
function findServerLogin(settings: string, { id, url }: Repository, env: Environment): Login | undefined {
  const server = listElements(settings, 'server').find((each) => readText(each, 'id', env) === id) ?? '';
  const scope = { prefix: removeLogin(url) };
  const header = listElements(server, 'property').find((each) => readText(each, 'name', env) === 'Authorization');
  const authorization = readText(header ?? '', 'value', env);
  if (authorization !== undefined) return new Login(scope, authorization);
  const password = readText(server, 'password', env);
  // A password in braces is encrypted.
  if (password === undefined || /^\{.*\}$/.test(password)) return undefined;
  return Login.basic(scope, readText(server, 'username', env) ?? '', password);
}

/** Returns the settings for the sandbox: the gate as the proxy, and the node's repositories without their logins. */
function formatSettings(mirrors: Repository[], repositories: Repository[], plugins: Repository[]): string {
  const element = (tag: string, ...content: string[]) => `<${tag}>${content.join('')}</${tag}>`;
  const fields = (values: Readonly<Record<string, string | number | undefined>>) =>
    Object.entries(values).flatMap(([tag, value]) =>
      value === undefined ? [] : element(tag, String(value).replaceAll('&', '&amp;').replaceAll('<', '&lt;')),
    );
  const format = (tag: string, all: Repository[]) =>
    all.map(({ id, url, mirrorOf }) => element(tag, ...fields({ id, url: removeLogin(url), mirrorOf })));
  const proxies = ['http', 'https'].map((id) =>
    element('proxy', ...fields({ id, protocol: id, host: '127.0.0.1', port: PROXY_PORT })),
  );
  const profile = element(
    'profile',
    element('id', 'node'),
    element('repositories', ...format('repository', repositories)),
    element('pluginRepositories', ...format('pluginRepository', plugins)),
  );
  return element(
    'settings',
    element('proxies', ...proxies),
    element('mirrors', ...format('mirror', mirrors)),
    element('profiles', profile),
    element('activeProfiles', element('activeProfile', 'node')),
  );
}

function readProfileId(profile: string): string {
  const own = profile.replaceAll(/<(repositories|pluginRepositories|properties)>.*?<\/\1>/gs, '');
  return listElements(own, 'id')[0]?.trim() ?? '';
}

/** Returns the contents of all elements of this name. Maven's settings have no attributes, and no such element nests. */
function listElements(xml: string, tag: string): string[] {
  return [...xml.matchAll(new RegExp(`<${tag}>(.*?)</${tag}>`, 'gs'))].map(([, content = '']) => content);
}

/** Undefined also if the text refers to an unset variable. */
function readText(xml: string, tag: string, env: Environment): string | undefined {
  const raw = listElements(xml, tag)[0]?.trim();
  const text = (
    /^<!\[CDATA\[(.*)\]\]>$/s.exec(raw ?? '')?.[1] ??
    raw?.replaceAll(/&(\w+);/g, (whole, name: string) => ENTITIES[name] ?? whole)
  )?.replaceAll(/\$\{env\.(\w+)\}/g, (whole, name: string) => env[name] ?? whole);
  return text?.includes('${env.') ? undefined : text;
}
