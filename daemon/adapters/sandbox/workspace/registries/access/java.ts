import { escapeHtml } from '#lib/html.ts';
import { findElements, parseXml, selectElements, selectTexts, type Xml } from '#lib/xml.ts';
import type { Environment } from '../../../../network/settings.ts';
import { SANDBOX_HOME } from '../../../shared/bubblewrap-args.ts';
import { PROXY_PORT } from '../../sandbox.ts';
import { Login, removeLogin } from '../login.ts';
import { allow, parseUrls, type RegistryAccess, redirect } from '../registry.ts';
import { denyUntilFixed, readUserFile } from './user-files.ts';

const MAVEN_CENTRAL = 'https://repo.maven.apache.org/maven2/';
const GRADLE_PLUGINS = 'https://plugins.gradle.org/m2/';
const REPOSITORIES = 'repositories/repository';
const PLUGIN_REPOSITORIES = 'pluginRepositories/pluginRepository';
const HINTS = {
  allow: "a <repository> of a profile in the node's ~/.m2/settings.xml, or MAVEN_MIRROR_URL",
  login: "a <server> with the id of the repository in the node's ~/.m2/settings.xml",
};

/** A `<repository>`, `<pluginRepository>` or `<mirror>`. */
interface Repository {
  readonly id: string;
  readonly url: URL;
  readonly mirrorOf?: string;
}

/** Maven's settings also decide what Gradle may read. https://maven.apache.org/settings.html */
export function readJavaAccess(env: Environment): RegistryAccess {
  const text = readUserFile(env.HOME, '.m2/settings.xml');
  const { root: settings, invalidLine } = text.trim() === '' ? {} : parseXml(text);
  const list = (parents: readonly Xml[], path: string) =>
    parents.flatMap((each) => selectElements(each, path)).flatMap((each) => parseRepository(each, env));
  const profiles = selectElements(settings, 'profiles/profile');
  const mirrors = list([settings], 'mirrors/mirror');
  const own = [...mirrors, ...list(profiles, REPOSITORIES), ...list(profiles, PLUGIN_REPOSITORIES)];
  const named = parseUrls(env.MAVEN_MIRROR_URL);
  // Maven prefers an exact id to a pattern.
  const mirror = mirrors.find(({ mirrorOf }) => mirrorOf === 'central') ?? mirrors.find(isMirrorOfCentral);
  const central = named.length > 0 || mirror === undefined ? named : [mirror.url];
  const activeIds = selectTexts(settings, 'activeProfiles/activeProfile');
  const active = profiles.filter(
    (each) =>
      activeIds.includes(readText(each, 'id', env) ?? '') ||
      readText(each, 'activation/activeByDefault', env) === 'true',
  );
  const sandboxSettings = formatSettings(mirrors, list(active, REPOSITORIES), list(active, PLUGIN_REPOSITORIES));
  const fix =
    invalidLine === undefined
      ? checkMirrors(settings, env)
      : `line ${invalidLine} of the node's ~/.m2/settings.xml to valid XML`;
  return denyUntilFixed(fix, {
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
  });
}

/** Returns the fix for a mirror of Maven Central whose URL is invalid. */
function checkMirrors(settings: Xml, env: Environment): string | undefined {
  const isInvalid = selectElements(settings, 'mirrors/mirror').some((each) => {
    const [url, mirrorOf] = ['url', 'mirrorOf'].map((tag) => readText(each, tag, env));
    return url !== undefined && parseUrls(url).length === 0 && isMirrorOfCentral({ mirrorOf });
  });
  return isInvalid ? "the <url> of the mirror in the node's ~/.m2/settings.xml to a valid URL" : undefined;
}

function isMirrorOfCentral({ mirrorOf = '' }: Pick<Repository, 'mirrorOf'>): boolean {
  const ids = mirrorOf.split(/\s*,\s*/);
  return !ids.includes('!central') && ['central', '*', 'external:*'].some((id) => ids.includes(id));
}

function parseRepository(xml: Xml, env: Environment): Repository[] {
  const [id = '', address, mirrorOf] = ['id', 'url', 'mirrorOf'].map((tag) => readText(xml, tag, env));
  return parseUrls(address)
    .filter(({ protocol }) => protocol !== 'file:')
    .map((url) => ({ id, url, mirrorOf }));
}

/** The node's settings name both the id and the URL: a repository cannot attract a login by using its id. */
function findServerLogin(settings: Xml, { id, url }: Repository, env: Environment): Login | undefined {
  const server = selectElements(settings, 'servers/server').find((each) => readText(each, 'id', env) === id);
  const scope = { prefix: removeLogin(url) };
  const header = findElements(server, 'property').find((each) => readText(each, 'name', env) === 'Authorization');
  const authorization = readText(header, 'value', env);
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
      value === undefined ? [] : element(tag, escapeHtml(String(value))),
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

/** Undefined also if the text refers to an unset variable. */
function readText(xml: Xml, path: string, env: Environment): string | undefined {
  const text = selectTexts(xml, path)[0]?.replaceAll(/\$\{env\.(\w+)\}/g, (whole, name: string) => env[name] ?? whole);
  return text?.includes('${env.') ? undefined : text;
}
