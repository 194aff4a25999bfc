import { userInfo } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { MASKED_NAME, maskUnsafeName } from '#protocols/settings/mask-name.ts';
import { isSwitchWord } from '#protocols/settings/off.ts';
import { decodeText } from '#protocols/settings/text.ts';
import { cacheByStamp } from './file-stamp.ts';
import type { ConfigFileSystem } from './files.ts';
import { Secret, type SecretRef } from './secret.ts';
import { readSecretText, type SecretForm } from './secret-text.ts';
import type { ProcessContext } from './section.ts';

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
  context: ProcessContext,
  { files, form }: { readonly files: ConfigFileSystem; readonly form?: SecretForm },
): Promise<Secret> {
  if (ref.file !== undefined) return readSecretFile(name, ref.file, files, form);
  const variable = ref.env ?? '';
  const text = context.env[variable];
  if (text === undefined) throw missingSecretError(name, variable, ENV_SOURCE);
  const origin = `$${variable}`;
  return new Secret(extractSecret(text, { name, origin, form }), origin);
}

export async function readSecretFile(
  name: string,
  file: string,
  files: ConfigFileSystem,
  form?: SecretForm,
): Promise<Secret> {
  const read = async () => {
    const bytes = await wrapFileError(name, file, () => files.read(file));
    if (bytes === undefined) throw missingSecretError(name, file, FILE_SOURCE);
    await assertNotExposed(name, file, files);
    return extractSecret(decodeText(bytes), { name, origin: file, form });
  };
  const first = await read();
  const reread = async () => {
    const value = await read();
    // A failed rotation may write `null`. At the start such a word is taken literally, and risky-values.ts warns.
    if (form === 'password' && value !== first && isSwitchWord(value))
      throw unreadableSecretError(
        name,
        file,
        'it is a word such as off, which is easy to guess; write a random secret',
      );
    return value;
  };
  return new Secret(
    first,
    file,
    cacheByStamp(() => files.stamp?.(file), reread),
  );
}

interface SecretRequest {
  readonly name: string;
  readonly origin: string;
  readonly form: SecretForm | undefined;
}

function extractSecret(text: string, { name, origin, form }: SecretRequest): string {
  const read = readSecretText(text, form);
  if ('problem' in read) throw unreadableSecretError(name, origin, read.problem);
  return read.value;
}

interface SecretSourceKind {
  readonly display: (name: string) => string;
  readonly problem: string;
  readonly hint: string;
}

const ENV_SOURCE: SecretSourceKind = {
  display: (name) => `$${/^[A-Z]|_/.test(name) ? maskUnsafeName(name) : MASKED_NAME}`,
  problem: 'the variable is not set',
  hint: '`env` takes the name of a variable, not the secret itself',
};
const FILE_SOURCE: SecretSourceKind = {
  display: (path) => join(dirname(path), maskUnsafeName(basename(path))),
  problem: 'the file does not exist',
  hint: '`file` takes the path of a file, not the secret itself',
};

/** Masks the name if it may be the secret itself, pasted where the name of its file or variable belongs. */
function missingSecretError(name: string, location: string, { display, problem, hint }: SecretSourceKind): MeshError {
  const origin = display(location);
  return unreadableSecretError(name, origin, origin.endsWith(MASKED_NAME) ? `${problem}; ${hint}` : problem);
}

/** Kubernetes gives mounted secrets to the group of the Pod: that group may read the file, others may not (T8). */
async function assertNotExposed(name: string, file: string, files: ConfigFileSystem): Promise<void> {
  const groups = files.groups();
  if (groups === undefined) return;
  const { mode, gid } = await wrapFileError(name, file, () => files.owner(file));
  const isOpenToOtherGroup = (mode & READABLE_BY_GROUP) !== 0 && !groups.includes(gid);
  if ((mode & READABLE_OR_WRITABLE_BY_ALL) === 0 && !isOpenToOtherGroup) return;
  throw new MeshError('secret-exposed', { file, mode: (mode & 0o777).toString(8).padStart(4, '0') });
}

/** Shorter than the system's messages, which repeat the path. */
const ERRNO_MESSAGES: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EISDIR: 'it is a directory',
  ENOTDIR: 'part of its path is not a directory',
  ENAMETOOLONG: FILE_SOURCE.hint,
};

const ERRNO_FIXES: Readonly<Record<string, string>> = {
  ENOTDIR: 'Correct the option or setting that gives this path: it names a file where a directory is expected.',
};

export async function wrapFileError<T>(name: string, file: string, action: () => Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? String(error.code) : 'unknown';
    const facts = {
      name,
      file: FILE_SOURCE.display(file),
      problem: ERRNO_MESSAGES[code] ?? `system error ${code}`,
    };
    throw new MeshError('secret-unreadable', facts, {
      cause: error,
      fix: code === 'EACCES' ? formatChownFix(facts.file) : ERRNO_FIXES[code],
    });
  }
}

function formatChownFix(file: string): string {
  return `Make the user that runs the node the file’s owner, with access to its directory: chown ${userName()} ${file}`;
}

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    // Users in containers may have no name.
    return String(process.geteuid?.());
  }
}

function unreadableSecretError(name: string, file: string, problem: string): MeshError {
  return new MeshError('secret-unreadable', { name, file, problem });
}
