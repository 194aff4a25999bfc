import { existsSync } from 'node:fs';
import { devNull } from 'node:os';
import { dirname, join, relative } from 'node:path';
import type { LocalReviewView, ReviewRequest } from '#protocols/api/review.ts';
import { MeshError } from '#protocols/errors.ts';
import type { Config } from '../../../../node/config/config.ts';
import { findInvalidFileConcerns } from '../../../../node/config/definition-files.ts';
import { CONFIG_FILE, loadClientConfig } from '../../../../node/config/load.ts';
import { withRunnerGitHub } from '../../../../node/config/runner-github.ts';
import { findUnclearModelLimits } from '../../../../node/config/unclear-values.ts';
import type { ReviewOptions } from '../../../review/review.ts';
import { type Args, getString, usageError } from '../../args.ts';
import { toLoadOptions } from '../../config-flags.ts';
import { useNetwork } from '../../network.ts';
import { defuseCommands, sanitize } from '../../output/sanitize.ts';
import type { Terminal } from '../../terminal.ts';

const FULL_HASH = /^(?:[0-9a-f]{40}|[0-9a-f]{64})$/;

export type ReviewControl = Omit<ReviewOptions, 'config' | 'env'>;

/** Reviews with the configuration selected on the command line. Shared by `review` and `mcp`. */
export async function runReview(
  request: ReviewRequest,
  args: Args,
  terminal: Terminal,
  control: ReviewControl,
): Promise<LocalReviewView> {
  const { url, base, head, staged, post } = request;
  if (url !== undefined && base !== undefined) throw usageError('pass either a pull request or --base, not both');
  if (head !== undefined && (base ?? url) === undefined) throw usageError('--head requires --base or a pull request');
  if (head !== undefined && url !== undefined && !FULL_HASH.test(head))
    throw usageError('with a pull request, --head must be a full commit hash');
  if (staged && (url !== undefined || base !== undefined))
    throw usageError('--staged cannot be combined with --base or a pull request');
  if (post && url === undefined) throw usageError('--post requires the URL of a pull request');
  const config = await loadReviewConfig(args, terminal);
  const { reviewChange } = await import('../../../review/review.ts');
  return reviewChange(request, { config, env: terminal.env, ...control });
}

/** Loads the configuration of a command that reviews without a node. */
export async function loadReviewConfig(args: Args, terminal: Terminal): Promise<Config> {
  useNetwork(terminal);
  const config = await readReviewConfig(args, terminal);
  const ignored = findInvalidFileConcerns({ ...config.node, roles: ['general'] });
  for (const { problem, fix } of [...findUnclearModelLimits(config.model), ...ignored])
    terminal.stderr.write(`warning: ${defuseCommands(sanitize(problem))}\nfix: ${fix}\n`);
  return config;
}

/** The same, for a command that makes no request. */
export async function readReviewConfig(args: Args, terminal: Terminal): Promise<Config> {
  // As a configuration flag, `--general` would set the generals that a node offers.
  const flags = { ...args, general: undefined, config: chooseConfigFile(args, terminal) };
  return withRunnerGitHub(await loadClientConfig(toLoadOptions(flags, terminal)), terminal.env);
}

/**
 * The working directory may be untrusted, and its configuration could send the key elsewhere or run code. So a file
 * there is read only if it is passed explicitly.
 * @throws MeshError `usage`, instead of ignoring a file that may keep code away from the default provider
 */
function chooseConfigFile(args: Args, { env, cwd }: Terminal): string {
  const named = getString(args, 'config') ?? (env.MINDMESH_CONFIG || undefined);
  if (named !== undefined) return named;
  const folder = listCheckoutFolders(cwd).find((each) => existsSync(join(each, CONFIG_FILE)));
  if (folder === undefined) return devNull;
  const problem = `this ${folder === cwd ? 'directory' : 'checkout'} contains a ${CONFIG_FILE}, which this command loads only if you pass it explicitly`;
  const fix = `If you trust it, add --config ${relative(cwd, join(folder, CONFIG_FILE))}. Otherwise add --config ${devNull}.`;
  throw new MeshError('usage', { problem }, { fix });
}

/** Returns the directory and, inside a checkout, its parents up to the root. */
function listCheckoutFolders(start: string): readonly string[] {
  const folders = [start];
  for (let folder = start; !existsSync(join(folder, '.git')); folder = dirname(folder)) {
    if (folder === dirname(folder)) return [start];
    folders.push(dirname(folder));
  }
  return folders;
}
