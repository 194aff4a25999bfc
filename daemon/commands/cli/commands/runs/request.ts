import { posix } from 'node:path';
import * as z from 'zod';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { type RunTask, RunTaskSchema } from '#protocols/work/run.ts';
import { describeZodIssue } from '#protocols/zod-error.ts';
import { type Args, getList, getString, isOn, usageError } from '../../args.ts';
import { pickArgs } from '../requests.ts';
import type { GitCheckout } from './git-checkout.ts';

/** Builds the request of `task docs`: options that are not given are taken from the checkout. */
export function buildDocsTask(args: Args, checkout: GitCheckout | undefined): RunTask {
  const repositoryUrl = getString(args, 'repository-url') ?? checkout?.origin;
  const tag = getString(args, 'tag');
  const spec = {
    repositoryUrl: requireValue(
      repositoryUrl,
      '--repository-url',
      'this directory is not a git checkout with a remote named origin',
    ),
    workingDirectory: normalizeFolder(posix.join(checkout?.folder ?? '.', getString(args, 'working-directory') ?? '.')),
    sourceBranch: requireValue(
      getString(args, 'source-branch') ?? checkout?.branch,
      '--source-branch',
      'no branch is checked out in this directory',
    ),
    githubUser: resolveGitHubUser(args, repositoryUrl, checkout),
    tag,
    ...pickArgs(args, 'model'),
  };
  return parseRunTask('docs', spec);
}

/** Builds the request of `task code ID`. Without `--repository-url`, the code goes to the platform repository. */
export function buildCodeTask(args: Args, checkout: GitCheckout | undefined): RunTask {
  const platform = getString(args, 'repo') ?? getString(args, 'docs-repository-url');
  const docsRepositoryUrl = requireValue(platform, '--repo', 'pass the URL of the repository that describes the task');
  const repositoryUrl = getString(args, 'repository-url') ?? docsRepositoryUrl;
  const texts = {
    tag: getString(args, 'tag'),
    docsProjectDirectory: getFolder(args, 'docs-project-directory'),
    docsBranch: getString(args, 'docs-branch'),
    targetBranch: getString(args, 'target-branch'),
    workingDirectory: getFolder(args, 'working-directory'),
    toolConfig: getString(args, 'tool-config'),
    promptModification: getString(args, 'prompt-modification'),
  };
  const version = getString(args, 'context-version');
  const spec = {
    ...parseTaskId(getString(args, 'id') ?? ''),
    service: getString(args, 'service'),
    repositoryUrl,
    docsRepositoryUrl,
    githubUser: resolveGitHubUser(args, repositoryUrl, checkout),
    ...omitUndefined(texts),
    ...pickArgs(args, 'model'),
    localTools: getList(args, 'local-tools').flatMap(splitCommas),
    remoteTools: getList(args, 'remote-tools').flatMap(splitCommas),
    ...(version !== undefined && { contextVersion: Number(version) }),
    continueSession: isOn(args, 'continue-session'),
    overwriteMemory: isOn(args, 'overwrite-memory'),
    env: Object.fromEntries(getList(args, 'env').flatMap(splitCommas).map(parseVariable)),
    envFromSecrets: getList(args, 'env-from-secrets').flatMap(splitCommas).map(parseSecretRef),
  };
  return parseRunTask('code', spec);
}

/** `3.2` is subtask 2 of task 3, and `3.10` is not `3.1`. */
function parseTaskId(id: string) {
  const [, task, subtask] = /^(\d+)\.(\d+)$/.exec(id) ?? [];
  return task === undefined ? { taskId: Number(id) } : { taskId: Number(task), subtaskId: Number(subtask) };
}

function parseRunTask(kind: RunTask['kind'], spec: Readonly<Record<string, unknown>>): RunTask {
  const parsed = RunTaskSchema.safeParse({ kind, spec });
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map((issue) => {
    const { path } = issue;
    const isMissing = path.length === 2 && spec[String(path[1])] === undefined;
    return `${toFlagName(path.at(1))} ${isMissing ? 'is required' : describeZodIssue(issue)}`;
  });
  throw usageError(problems.join('; '), { cause: new z.ZodError(parsed.error.issues) });
}

/** Flags whose names differ from the fields they set. */
const FLAG_BY_FIELD: Readonly<Record<string, string>> = {
  taskId: 'the task id',
  subtaskId: 'the subtask id',
  docsRepositoryUrl: '--repo',
};

function toFlagName(field: PropertyKey | undefined): string {
  const name = String(field);
  return FLAG_BY_FIELD[name] ?? `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function getFolder(args: Args, flag: string): string | undefined {
  const path = getString(args, flag);
  return path === undefined ? undefined : normalizeFolder(path);
}

/** Normalises a path as people and shells write it: `./docs/`. */
function normalizeFolder(path: string): string {
  return posix.normalize(path).replace(/(?<=.)\/+$/, '');
}

function requireValue(value: string | undefined, flag: string, why: string): string {
  if (value === undefined) throw usageError(`${flag} is required: ${why}`);
  return value;
}

/**
 * Returns the user whose Secret grants access to the repository: `--github-user`, else git's `github.user`, else the
 * repository owner.
 */
function resolveGitHubUser(args: Args, url: string | undefined, checkout: GitCheckout | undefined): string | undefined {
  return getString(args, 'github-user') ?? checkout?.user ?? /[:/]([^:/]+)\/[^/]+\/?$/.exec(url ?? '')?.[1];
}

function splitCommas(list: string): string[] {
  return list.split(',').filter((each) => each !== '');
}

function parseVariable(text: string): [string, string] {
  const [name = '', ...value] = text.split('=');
  if (value.length === 0) throw usageError(`--env takes NAME=VALUE, not ${text}`);
  return [name, value.join('=')];
}

function parseSecretRef(text: string) {
  const [name, secretName, secretKey, ...more] = text.split(':');
  if (secretKey === undefined || more.length > 0) {
    throw usageError(`--env-from-secrets takes NAME:SECRET:KEY, not ${text}`);
  }
  return { name, secretName, secretKey };
}
