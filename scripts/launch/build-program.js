import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { readGit } from '../build/bundle/git.js';
import { listFiles, SOURCES } from '../build/bundle/sources.js';
import { CURRENT_PIN, matchesPin } from '../build/packages/pinned-node.js';
import { explainFailedInstall, explainUnusableNode } from '../install-state.js';
import { selectBuildPackages } from './build-packages.js';
import { BARE_ENV, LaunchError, log, run } from './processes.js';

/** @typedef {import('../build/packages/pinned-node.js').PinnedNode} PinnedNode */

const CI_OPTIONS = ['--ignore-scripts', '--include=dev', '--include=optional', '--no-audit', '--no-fund'];
const NPM_VARIABLES = [
  /^(PATH|LD_LIBRARY_PATH|HOME|TMPDIR)$/,
  /^(npm_config_.+|(https?|no)_proxy|NODE_EXTRA_CA_CERTS|NODE_USE_SYSTEM_CA|SSL_CERT_(FILE|DIR))$/i,
  // Version managers provide npm as a shim.
  /^(ASDF|MISE|NODENV|VOLTA)_(\w+_)?(DIR|HOME|ROOT|VERSION)$/,
];

/**
 * A CI system or a repository chooses the Node of a job or a hook. If that one cannot run mindmesh, the program gets the
 * Node that a release's package has.
 */
const NODE_PROBLEM = explainUnusableNode();

/**
 * Returns a name that changes with everything that determines the program.
 * @param {string} root
 */
export function identifyBuild(root) {
  const hash = createHash('sha256').update(`${readGit(root, 'rev-parse', 'HEAD')} ${NODE_PROBLEM !== undefined}`);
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
  const pin = NODE_PROBLEM === undefined ? undefined : (CURRENT_PIN ?? refuseNode());
  log(`installing the packages that the build needs${pin ? `, and Node ${pin.version} for mindmesh only` : ''} ...`);
  await installPackages(copy, pin);
  const env = { ...BARE_ENV, HOME: work, TMPDIR: work };
  const node = pin ? await checkNode(copy, pin, env) : process.execPath;
  log('building the program ...');
  const { status, stderr } = await run(node, ['scripts/build.ts', program, '--commit-of', root], { cwd: copy, env });
  if (status !== 0) throw new LaunchError(`the build failed:\n${stderr.trim()}`);
  if (node !== process.execPath) fs.renameSync(node, join(program, 'bin/node'));
  return program;
}

/**
 * @param {string} copy
 * @param {PinnedNode | undefined} node
 */
async function installPackages(copy, node) {
  const packages = selectBuildPackages(copy, node);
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
  const isKept = (/** @type {string} */ name) => named.includes(name) || NPM_VARIABLES.some((each) => each.test(name));
  return Object.fromEntries(Object.entries(env).filter(([name]) => isKept(name)));
}

/**
 * Returns the path of the installed Node, if it is the pinned one and starts.
 * @param {string} copy
 * @param {PinnedNode} pin
 * @param {NodeJS.ProcessEnv} env
 */
async function checkNode(copy, pin, env) {
  const node = join(copy, 'node_modules', pin.npmPackage, 'bin/node');
  if (!matchesPin(node, pin)) refuseNode(`${pin.npmPackage}@${pin.version} does not have its pinned checksum`);
  const { status, stderr } = await run(node, ['--version'], { env });
  return status === 0 ? node : refuseNode(`Node ${pin.version} does not start on this machine: ${stderr.trim()}`);
}

/**
 * @param {string} reason why mindmesh cannot bring its own Node
 * @returns {never}
 */
function refuseNode(reason = 'no Node can be downloaded for this platform') {
  throw new LaunchError(`${reason}\n${NODE_PROBLEM}`);
}
