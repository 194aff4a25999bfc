import { posix } from 'node:path';
import * as z from 'zod';
import { type RunTask, RunTaskSchema } from '../../../../protocols/run.ts';
import { type Args, isOn, listOf, textOf, usageError } from '../../args.ts';
import type { GitPlace } from './git-checkout.ts';

/** Builds the request of `task docs`: options that are not given are taken from the checkout. */
export function docsTask(args: Args, place: GitPlace | undefined): RunTask {
  const repositoryUrl = textOf(args, 'repository-url') ?? place?.origin;
  const spec = {
    repositoryUrl: required(
      repositoryUrl,
      '--repository-url',
      'this folder is no checkout with a remote called origin',
    ),
    workingDirectory: folderIn(posix.join(place?.folder ?? '.', textOf(args, 'working-directory') ?? '.')),
    sourceBranch: required(
      textOf(args, 'source-branch') ?? place?.branch,
      '--source-branch',
      'this folder is on no branch',
    ),
    githubUser: userOf(args, repositoryUrl, place),
    ...modelOf(args),
  };
  return decoded('docs', spec);
}

/** Builds the request of `task code ID`. Without `--repository-url`, the code goes to the platform repository. */
export function codeTask(args: Args, place: GitPlace | undefined): RunTask {
  const platform = textOf(args, 'repo') ?? textOf(args, 'docs-repository-url');
  const docsRepositoryUrl = required(platform, '--repo', 'it is the repository that describes the task');
  const repositoryUrl = textOf(args, 'repository-url') ?? docsRepositoryUrl;
  const texts = {
    docsProjectDirectory: folderOf(args, 'docs-project-directory'),
    docsBranch: textOf(args, 'docs-branch'),
    targetBranch: textOf(args, 'target-branch'),
    workingDirectory: folderOf(args, 'working-directory'),
    toolConfig: textOf(args, 'tool-config'),
    promptModification: textOf(args, 'prompt-modification'),
  };
  const version = textOf(args, 'context-version');
  const spec = {
    taskId: Number(textOf(args, 'id')),
    service: textOf(args, 'service'),
    repositoryUrl,
    docsRepositoryUrl,
    githubUser: userOf(args, repositoryUrl, place),
    ...Object.fromEntries(Object.entries(texts).filter(([, text]) => text !== undefined)),
    ...modelOf(args),
    localTools: listOf(args, 'local-tools').flatMap(split),
    remoteTools: listOf(args, 'remote-tools').flatMap(split),
    ...(version !== undefined && { contextVersion: Number(version) }),
    continueSession: isOn(args, 'continue-session'),
    overwriteMemory: isOn(args, 'overwrite-memory'),
    env: Object.fromEntries(listOf(args, 'env').flatMap(split).map(variableOf)),
    envFromSecrets: listOf(args, 'env-from-secrets').flatMap(split).map(secretOf),
  };
  return decoded('code', spec);
}

function decoded(kind: RunTask['kind'], spec: Readonly<Record<string, unknown>>): RunTask {
  const parsed = RunTaskSchema.safeParse({ kind, spec });
  if (parsed.success) return parsed.data;
  const problems = parsed.error.issues.map(({ path, message }) => {
    const isMissing = path.length === 2 && spec[String(path[1])] === undefined;
    return `${flagOf(path.at(1))} ${isMissing ? 'is required' : message}`;
  });
  throw usageError(problems.join('; '), { cause: new z.ZodError(parsed.error.issues) });
}

/** Flags whose names differ from the fields they set. */
const FLAGS: Readonly<Record<string, string>> = { taskId: 'the task', docsRepositoryUrl: '--repo' };

function flagOf(field: PropertyKey | undefined): string {
  const name = String(field);
  return FLAGS[name] ?? `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
}

function folderOf(args: Args, flag: string): string | undefined {
  const given = textOf(args, flag);
  return given === undefined ? undefined : folderIn(given);
}

/** Normalises a path as people and shells write it: `./docs/`. */
function folderIn(path: string): string {
  return posix.normalize(path).replace(/(?<=.)\/+$/, '');
}

function required(value: string | undefined, flag: string, why: string): string {
  if (value === undefined) throw usageError(`${flag} is required: ${why}`);
  return value;
}

/**
 * Returns whose Secret gives access to the repository: `--github-user`, else git's `github.user`, else the owner of the
 * repository.
 */
function userOf(args: Args, url: string | undefined, place: GitPlace | undefined): string | undefined {
  return textOf(args, 'github-user') ?? place?.user ?? /[:/]([^:/]+)\/[^/]+\/?$/.exec(url ?? '')?.[1];
}

function modelOf(args: Args) {
  const model = textOf(args, 'model');
  return model === undefined ? {} : { model };
}

function split(list: string): string[] {
  return list.split(',').filter((each) => each !== '');
}

function variableOf(text: string): [string, string] {
  const [name = '', ...value] = text.split('=');
  if (value.length === 0) throw usageError(`--env takes NAME=VALUE, not ${text}`);
  return [name, value.join('=')];
}

function secretOf(text: string) {
  const [name, secretName, secretKey, ...more] = text.split(':');
  if (secretKey === undefined || more.length > 0) {
    throw usageError(`--env-from-secrets takes NAME:SECRET:KEY, not ${text}`);
  }
  return { name, secretName, secretKey };
}
