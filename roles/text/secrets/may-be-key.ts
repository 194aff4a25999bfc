import { ABOUT_PASSWORD, VARIANT } from '#protocols/secrets/named-forms.ts';
import { maskSecrets } from './redact.ts';

/** Nothing, the start of a value of several lines, or a reference to a value that is kept elsewhere. */
const NO_VALUE = /^(?:|[|>][+-]?|<<-?["']?\w+["']?|\$\{\w+\}|\$\(?[A-Z_][A-Z\d_]*\)?|\$?\{\{.*\}\}|<%=.*%>)$/;
/** Such a value decides who has access, as in `password_authentication = "yes"`, so a review must see it. */
const SWITCH = /^(?:true|false|null|yes|no|on|off|enabled|disabled|none|all|allow|deny|public|private|\*)$/i;
/** The tag or digest of an image is often a hash. */
const IMAGE =
  /^(?:[a-z\d.-]{1,100}(?::\d+)?\/){1,5}[a-z\d._-]{1,100}(?::[\w.-]{1,128}|(?::[\w.-]{1,128})?@sha256:[\da-f]{64})$/;
const FILE_PATH = /^(?:\.{0,2}|~|\$\{?\w+\}?)\/\S+$/;
/** A host, an IPv6 address or range, and the id of a resource of AWS. Their parts look random, but are public. */
const ADDRESS =
  /^(?:(?:[a-z\d-]{1,63}\.){2,10}[a-z]{2,12}(?::\d+)?|(?=.*::|(?:\w+:){7}\w+(?:\/|$))(?:[\da-f]{0,4}:){2,7}[\da-f]{0,4}(?:\/\d+)?|[a-z]{1,12}-[\da-f]{8}(?:[\da-f]{9})?)$/;
/** A UUID, a licence key or an app password, whose groups are too short to look random. */
const GROUPED = /[\da-f]{4}(?:-[\da-f]{4}){3}|^(?:[a-z]{4} ){3}[a-z]{4}$|^[A-Z\d]{4,6}(?:-[A-Z\d]{4,6}){3,}$/;
/** A number, a short name such as `t3`, `k8s` and `v1beta1`, a short commit hash, or a word with a number. */
const ONE_CASE =
  /^(?:[\da-f]{7,8}|\d{1,15}|(?=.{1,8}$)\d*[a-z]*\d*[a-z]*\d*|(?=.{1,17}$)[a-z]{1,15}\d{0,8}|\d{1,4}[a-z]{1,12})$/;
/** `myApp`, `AWSLambdaRole`, `PostgreSQL` or `DSv2`. */
const CAMEL_CASE =
  /^(?:(?:[a-z]{2,}|[A-Z]{0,3})(?:[A-Z][a-z]{2,}|By|If|Of|To|Id|S3)*(?:(?<=[a-z]{3})[A-Z]{2,3})?\d{0,2}|\w{1,5})$/;
/** Letters that most random texts have, and hardly any word. */
const UNSPEAKABLE = /[^aeiouy\d]{6}|q[^ul\d]|[jvz][bcdfghjkmpqtvwx]|[bcdfghkmpqtvwxz][jqxz]/;
/** Generators put such a sign inside a password, and so cut it into short parts. */
const PASSWORD_SIGN = /[!^%+*][A-Za-z\d]|[A-Za-z\d][!^%]/;

/**
 * Decides whether a value of a key file may be a key. Words, numbers, addresses and ranges are not, unless the name or the
 * place of the value says that it is secret.
 */
export function mayBeKey(value: string, isNamedSecret: boolean): boolean {
  if (NO_VALUE.test(value) || SWITCH.test(value)) return false;
  if (isNamedSecret && !FILE_PATH.test(value)) return true;
  if (maskSecrets(value) !== value || GROUPED.test(value)) return true;
  return !ADDRESS.test(value) && !IMAGE.test(value) && value.split(/\s+/).some(looksRandom);
}

function looksRandom(text: string): boolean {
  const parts = text.match(/[A-Za-z\d]+/g) ?? [];
  const isIrregular = (part: string) => !/^(?:\d+|[A-Z]?[a-z]+|[A-Z]+)$/.test(part);
  if (text.length >= 12 && PASSWORD_SIGN.test(text) && parts.some(isIrregular)) return true;
  return parts.some((part) => {
    const hasOneCase = !/[a-z]/.test(part) || !/[A-Z]/.test(part.slice(1));
    if (!(hasOneCase ? ONE_CASE.test(part.toLowerCase()) : CAMEL_CASE.test(part))) return true;
    const words = hasOneCase ? [part.toLowerCase()] : (part.match(/[A-Z]?[a-z]+/g) ?? []);
    return part.length > (hasOneCase ? 11 : 7) && words.some((word) => UNSPEAKABLE.test(word.toLowerCase()));
  });
}

const LAST_WORD = new RegExp(
  `(?:(?:^|_|api|app|access|secret|private|pg|db|ssh|store)(?:keys?|pass|pw)|(?:^|_)(?:pin|pwd|psk|auth|salt|pepper|creds|mnemonic|value)|tokens?|authorization)(?:${VARIANT})?$`,
);
const ANY_WORD = /passw(?:or)?d|passphrase|secret(?!ar)|credential/;
const ABOUT = new RegExp(`_(?:${ABOUT_PASSWORD})$`, 'i');

/** Whether a name says that its value is secret: `DB_PASSWORD` and `mailKey` do, but `PASSWORD_MIN_LENGTH` does not. */
export function namesSecret(name: string): boolean {
  const words = name.replaceAll(/(?<=[a-z\d])(?=[A-Z])|[^A-Za-z\d]+/g, '_').toLowerCase();
  if (/(?:^|_)(?:public|publishable)_?keys?$/.test(words)) return false;
  return LAST_WORD.test(words) || words.endsWith('secret') || (ANY_WORD.test(words) && !ABOUT.test(words));
}
