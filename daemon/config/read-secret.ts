import { userInfo } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { MeshError } from '../../protocols/errors.ts';
import { HIDDEN, shownName } from '../../protocols/settings/shown-name.ts';
import { decodeText } from '../../protocols/settings/text.ts';
import { cachedByStamp } from './file-stamp.ts';
import type { Files } from './files.ts';
import { Secret, type SecretRef } from './secret.ts';
import { readSecretText, type SecretForm } from './secret-text.ts';
import type { Surroundings } from './section.ts';

const READABLE_BY_GROUP = 0o040;
const READABLE_OR_WRITABLE_BY_ALL = 0o006;

/**
 * Reads a secret from the file or variable that the configuration names.
 * @param name the key that needs the secret, for the message
 * @throws MeshError `secret-unreadable` when it is missing or not a secret, `secret-exposed` when others can read its
 * file
 */
export async function readSecret(
  name: string,
  ref: SecretRef,
  around: Surroundings,
  { files, form }: { readonly files: Files; readonly form?: SecretForm },
): Promise<Secret> {
  if (ref.file !== undefined) return readSecretFile(name, ref.file, files, form);
  const variable = ref.env ?? '';
  const text = around.env[variable];
  if (text === undefined) throw missing(name, variable, VARIABLE);
  const origin = `$${variable}`;
  return new Secret(secretIn(text, { name, origin, form }), origin);
}

export async function readSecretFile(name: string, file: string, files: Files, form?: SecretForm): Promise<Secret> {
  const read = async () => {
    const bytes = await attempt(name, file, () => files.read(file));
    if (bytes === undefined) throw missing(name, file, FILE);
    await refuseExposed(name, file, files);
    return secretIn(decodeText(bytes), { name, origin: file, form });
  };
  return new Secret(
    await read(),
    file,
    cachedByStamp(() => files.stamp?.(file), read),
  );
}

interface Wanted {
  readonly name: string;
  readonly origin: string;
  readonly form: SecretForm | undefined;
}

function secretIn(text: string, { name, origin, form }: Wanted): string {
  const read = readSecretText(text, form);
  if ('problem' in read) throw unreadable(name, origin, read.problem);
  return read.value;
}

interface Place {
  readonly shown: (name: string) => string;
  readonly problem: string;
  readonly hint: string;
}

const VARIABLE: Place = {
  shown: (name) => `$${/^[A-Z]|_/.test(name) ? shownName(name) : HIDDEN}`,
  problem: 'it is not set',
  hint: '`env` takes the name of a variable, not the secret itself',
};
const FILE: Place = {
  shown: (path) => join(dirname(path), shownName(basename(path))),
  problem: 'there is no such file',
  hint: '`file` takes the path of a file, not the secret itself',
};

/** Hides the name if it may be the secret itself, written where its file or variable belongs. */
function missing(name: string, place: string, { shown, problem, hint }: Place): MeshError {
  const origin = shown(place);
  return unreadable(name, origin, origin.endsWith(HIDDEN) ? `${problem}; ${hint}` : problem);
}

/** Kubernetes gives mounted secrets to the group of the Pod: that group may read the file, others may not (T8). */
async function refuseExposed(name: string, file: string, files: Files): Promise<void> {
  const groups = files.groups();
  if (groups === undefined) return;
  const { mode, gid } = await attempt(name, file, () => files.owner(file));
  const strangers = (mode & READABLE_BY_GROUP) !== 0 && !groups.includes(gid);
  if ((mode & READABLE_OR_WRITABLE_BY_ALL) === 0 && !strangers) return;
  throw new MeshError('secret-exposed', { file, mode: (mode & 0o777).toString(8).padStart(4, '0') });
}

/** Shorter than the messages of the system, which repeat the path. */
const PROBLEMS: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EISDIR: 'it is a folder',
  ENOTDIR: 'part of its path is a file',
  ENAMETOOLONG: FILE.hint,
};

async function attempt<T>(name: string, file: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
    const facts = { name, file: FILE.shown(file), problem: PROBLEMS[code] ?? `the system reports ${code}` };
    throw new MeshError('secret-unreadable', facts, {
      cause: error,
      ...(code === 'EACCES' && { fix: chownFix(facts.file) }),
    });
  }
}

function chownFix(file: string): string {
  return `Give the file to the user that runs the node, who must also be able to enter its folder: chown ${userName()} ${file}`;
}

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    // Users in containers may have no name.
    return String(process.geteuid?.());
  }
}

function unreadable(name: string, file: string, problem: string): MeshError {
  return new MeshError('secret-unreadable', { name, file, problem });
}
