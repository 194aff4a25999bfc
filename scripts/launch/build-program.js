import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { readGit } from '../bundle/git.js';
import { listFiles, SOURCES } from '../bundle/sources.js';
import { explainFailedInstall, explainOldNode, OLDEST_NODE_MAJOR } from '../install-state.js';
import { selectBuildPackages } from './build-packages.js';
import { LaunchError, log, run } from './processes.js';

/** Node is half of the download, so the machine's is used if it can run the sources. */
const NEEDS_NODE = Number.parseInt(process.versions.node, 10) < OLDEST_NODE_MAJOR || !process.features.typescript;
const CI_OPTIONS = ['--ignore-scripts', '--include=dev', '--include=optional', '--no-audit', '--no-fund'];
/** What npm needs to start and to reach a registry. Version managers such as asdf, mise and Volta provide it as a shim. */
const NPM_VARIABLE =
  /^(PATH|HOME|TMPDIR|npm_config_.+|(https?|no)_proxy|NODE_EXTRA_CA_CERTS|NODE_USE_SYSTEM_CA|SSL_CERT_(FILE|DIR)|(ASDF|MISE|VOLTA|NODENV)_(\w+_)?(DIR|HOME|ROOT|VERSION))$/i;

/**
 * Returns a name that changes with everything that determines the program.
 * @param {string} root
 */
export function identifyBuild(root) {
  const hash = createHash('sha256').update(`${readGit(root, 'rev-parse', 'HEAD')} ${NEEDS_NODE}`);
  for (const file of listFiles(root, SOURCES)) {
    const bytes = fs.readFileSync(join(root, file));
    hash.update(`\0${file}\0${bytes.length}\0`).update(bytes);
  }
  return `${process.platform}-${process.arch}-${hash.digest('hex').slice(0, 32)}`;
}

/**
 * Builds in a copy of the sources, so that the clone stays unchanged and may be shared or read-only.
 * @param {string} root
 * @param {string} work
 * @returns {Promise<string>} the program's directory
 */
export async function buildProgram(root, work) {
  const [copy, program] = [join(work, 'sources'), join(work, 'program')];
  for (const file of listFiles(root, SOURCES)) fs.cpSync(join(root, file), join(copy, file));
  log('installing the packages that the build needs ...');
  await installPackages(copy);
  const env = { PATH: process.env.PATH, HOME: work, TMPDIR: work };
  const node = NEEDS_NODE ? await findPackagedNode(copy, env) : process.execPath;
  log('building the program ...');
  const { status, stderr } = await run(node, ['scripts/build.ts', program, '--commit-of', root], { cwd: copy, env });
  if (status !== 0) throw new LaunchError(`the build failed:\n${stderr.trim()}`);
  if (NEEDS_NODE) fs.renameSync(node, join(program, 'bin/node'));
  return program;
}

/** @param {string} copy */
async function installPackages(copy) {
  const packages = selectBuildPackages(copy, NEEDS_NODE);
  const [manifest, lockfile] = [join(copy, 'package.json'), join(copy, 'package-lock.json')];
  const original = fs.readFileSync(manifest);
  fs.writeFileSync(manifest, JSON.stringify(packages['']));
  fs.writeFileSync(lockfile, JSON.stringify({ lockfileVersion: 3, packages }));
  const args = ['ci', ...CI_OPTIONS, '--no-update-notifier', '--loglevel=error'];
  const { status, isMissing, stderr } = await run('npm', args, { cwd: copy, env: selectNpmVariables() });
  if (status !== 0) {
    process.stderr.write(isMissing ? '' : stderr);
    const message = explainFailedInstall({ missingNpm: isMissing, output: stderr, status });
    throw new LaunchError(message.replace(/^mindmesh: /, ''));
  }
  // The bundle contains it.
  fs.writeFileSync(manifest, original);
}

/** Omits the caller's secrets, except for those that the user's .npmrc names, such as NODE_AUTH_TOKEN. */
function selectNpmVariables() {
  const { env } = process;
  const file = env.npm_config_userconfig ?? env.NPM_CONFIG_USERCONFIG ?? join(env.HOME ?? '/', '.npmrc');
  const settings = fs.existsSync(file) ? fs.readFileSync(file, 'utf8') : '';
  const named = [...settings.matchAll(/\$\{(\w+)/g)].map(([, name]) => name);
  return Object.fromEntries(Object.entries(env).filter(([name]) => NPM_VARIABLE.test(name) || named.includes(name)));
}

/**
 * @param {string} copy
 * @param {NodeJS.ProcessEnv} env
 */
async function findPackagedNode(copy, env) {
  const link = join(copy, 'node_modules/.bin/node');
  const { status, stderr } = await run(link, ['--version'], { env });
  if (status === 0) return fs.realpathSync(link);
  const advice = explainOldNode(process.versions.node, process) ?? 'install a Node that can run TypeScript.';
  throw new LaunchError(`the packaged Node does not start (${stderr.trim()}); ${advice}`);
}
