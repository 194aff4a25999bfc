/** Distinguishes an error from a password after a name and a colon: `cannot read password: permission denied`. */

/** Words that begin the cause of an error. Shorter ones are never taken for a password. */
const ERROR_WORDS = [
  'permission|connection|forbidden|unauthorized|unauthenticated|unavailable|unreachable|unexpected|unsupported',
  'unrecognized|authentication|authorization|certificate|credentials|decryption|encryption|operation|resource',
  'deadline|timeout|cancell?ed|internal|incorrect|malformed|mismatch|insufficient|inappropriate|validation',
  'verification|rejected|throttled|disabled|exceeded|expected|response|upstream|temporary|interrupted',
].join('|');
const ERROR_WORD = new RegExp(`^(?:${ERROR_WORDS})[:.]?$`, 'i');
/** `AccessDeniedException`, `java.io.IOException`, `PERMISSION_DENIED`, `ECONNREFUSED` */
const ERROR_NAME =
  /^(?:[A-Za-z.]{1,100}(?:Exception|Error|Denied|NotFound)|[A-Z_]{1,40}_(?:DENIED|FOUND|EXCEEDED|ERROR)|E(?:CONN[A-Z]{4,8}|TIMEDOUT|NOTFOUND|HOSTUNREACH))[:.]?$/;

const IN_SENTENCE = /[A-Za-z] [\w-]{1,80}: $/;
const NEXT_WORD = /^ [a-z]{2,20}(?:$|[\s,.:"”\\])/;
/** What could not be read is not known, so the cause follows. */
const FAILED_READ =
  /\b(?:error|failed|unable|cannot|can't|could not|couldn't)(?: to| while)? (?:read|load|get|fetch|retriev|resolv|decrypt|find|open|mount|sync)[a-z]{0,4}(?: (?!with |using )[\w-]{1,40}){1,4}: $/i;
const PLAIN_WORD = /^[A-Za-z][a-z]{1,20}$/;
/** A Secret of Kubernetes or of a vault, by its name. */
const SECRET_OBJECT = /[A-Za-z] secret: $/i;
const OBJECT_NAME = /^[a-z]{1,40}(?:[/._-](?:[a-z]{1,40}\d{0,2}|\d{1,4})){0,10}$/;
const OBJECT_STATE =
  /^ (?:(?:is |was )?(?:not found|missing|forbidden)|(?:does not|doesn't) exist|already exists|has no )/;

/** @param left the line up to an unquoted value */
export function isErrorProse(left: string, value: string, after: string): boolean {
  if (!left.endsWith(': ')) return false;
  const continues = NEXT_WORD.test(after);
  if (ERROR_WORD.test(value) || ERROR_NAME.test(value)) return continues || IN_SENTENCE.test(left);
  if (SECRET_OBJECT.test(left) && OBJECT_NAME.test(value) && OBJECT_STATE.test(after)) return true;
  return continues && PLAIN_WORD.test(value) && FAILED_READ.test(left);
}
