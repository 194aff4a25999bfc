/**
 * Distinguishes code from a password where a name such as `password` is assigned an unquoted value: `password =
 * form.value` is code, `password = hunter2` is a line of an INI file. In doubt it is a password.
 */
import { isMostlyWords } from './secret-shapes.ts';

export interface CodeAssignment {
  /** The line up to the value, with the name and its `=` or `:`. */
  readonly left: string;
  /** The line from the value on. */
  readonly right: string;
}

/** What code assigns: the result of a call, a field, or a variable named after its content. None contains a digit. */
const EXPRESSIONS = [
  '[A-Za-z_.?#]{1,100}\\(',
  '(?:#?[A-Za-z_]{1,40}\\??\\.){1,6}#?[A-Za-z_]{0,40}(?:password|secret|key|token)\\b',
  // `newPassword`, but not `mypassword`, which may be a password.
  '(?-i:[a-z]{1,40}(?:Password|Secret|Key|Token)\\b)',
  // The name of a variable.
  '(?-i:[A-Z]{1,30}(?:_[A-Z]{1,30}){1,10}\\b)',
  '(?:boolean|string|unknown|undefined)\\b',
];
const EXPRESSION = new RegExp(`^(?:${EXPRESSIONS.join('|')})`, 'i');

/** `key: Ed25519PrivateKey;` */
const TYPE = /^(?:[A-Z][a-z0-9]{1,30}){2,8}(?=[;,)<|[]|\s|$)/;
const MIN_TYPE_WORD_SHARE = 0.5;

/** The full name, and its assignment operator. */
const TARGET = /(\w{1,80})\\?["']?\]?(\s{0,40}(?::=|[:=])\s{0,40})$/;
const DECLARATION = /(?:\b(?:const|let|var|val|final) [\w <>]{1,80}|\b(?:this|self|cls)\.#?\w{1,80}|@\w{1,80}) = $/;
/** The name is in a call, or starts an indented line. */
const IN_ARGUMENTS = /\w\(|, |^\W{0,200}\d{0,7}\W{2}/;
const COMPARISON = /^==?[A-Za-z_.]{1,80}(?:$|[\s);])/;

/** A variable, field or function with its sigils: `@secret`, `req.body?.key`, `Config::KEY`. */
const REFERENCE = /^([@*&!:#]{0,2}[A-Za-z_]\w{0,80}(?:(?:[?!&]?\.#?|::|->)[A-Za-z_]\w{0,80}){0,8})[!?]?/;
const COMPOUND = /[A-Za-z0-9][_.:-]|[a-z][A-Z]/;
const WELL_KNOWN_OBJECT =
  /^(?:this|self|cls|process|os|req|request|params|args|opts|options|config|settings|props|ctx)\??\./;
/** Last words of variables that hold or lead to a secret. */
const SECRET_NAME_SUFFIX =
  /(?:^|[_.:>@]|(?=[A-Z]))(?:[Pp]ass(?:word|wd|phrase)?|[Pp]wd|[Ss]ecret|[Kk]ey|[Tt]oken|[Ii]d|[Hh]ash|[Vv]alue|[Cc]redential)s?$|^(?:username|plaintext|(?:en|de)crypted)$/;
/** First words of passwords that people make up from such words. */
const PASSWORD_PREFIX = /^(?:my|our|your|super|very|top|some|change|not|this_is)[_.]/i;
/** Names have short words too: `db_pw`. */
const MIN_WORD_SHARE = 0.6;

/** What follows a reference. */
const CALL = /^(?:[({]|\[(?:["':@]|[\w.]{1,80}(?:\](?![A-Za-z0-9])|[, ]{1,2}\W)))/;
const BOUNDARY = /^(?:$|[\s)\]}<`"'\\]|[,;.](?:\s|$)|,\w{1,80}[=:])/;
const OPERATOR = /^(?: (?:\|\||&&|\?\??|[=!]==?|\+|as [A-Za-z]{1,40}[,;)]|\{)| ?\})/;
const END_OF_STATEMENT = /^; {0,3}(?:$|\/\/)/;
const NEXT_ARGUMENT = /^, {0,3}(?:$|\/\/|#|\.\.\.|\*|\w{1,80}(?:[,:=)]| [=}]))/;
const OWN_VALUE = /^(?::(?:\s|$)|=$)/;

export function isCode({ left, right }: CodeAssignment): boolean {
  if (EXPRESSION.test(right) || isType(left, right)) return true;
  if (left.endsWith('=') && COMPARISON.test(right)) return true;
  const [matched, reference] = REFERENCE.exec(right) ?? [];
  if (matched === undefined || reference === undefined) return false;
  const [, name = '', operator = ''] = TARGET.exec(left) ?? [];
  const after = right.slice(matched.length);
  // The name has no value, and the next line has another name.
  if (operator.includes('\n') && OWN_VALUE.test(after)) return true;
  const isCalled = CALL.test(after);
  if (!isCalled && !BOUNDARY.test(after)) return false;
  if (normalizeName(reference) === normalizeName(name) || WELL_KNOWN_OBJECT.test(reference)) return true;

  const isCompound = COMPOUND.test(reference);
  const hasSecretName = SECRET_NAME_SUFFIX.test(reference) && !PASSWORD_PREFIX.test(reference);
  if (!isMostlyWords(reference, MIN_WORD_SHARE)) return false;
  if (/\d/.test(reference) && !(isCompound && (isCalled || hasSecretName))) return false;
  if (isCalled || OPERATOR.test(after) || DECLARATION.test(left)) return true;

  const isArgument = NEXT_ARGUMENT.test(after) || (after.startsWith(')') && IN_ARGUMENTS.test(left));
  const isStatement = operator.endsWith(' ') && END_OF_STATEMENT.test(after);
  if (isArgument || isStatement) return isCompound || hasSecretName;
  const isMember = /[.@]|::/.test(reference);
  return isMember ? hasSecretName || /[a-z][A-Z_]/.test(reference) : hasSecretName && operator === ' = ';
}

/** `Password=Summer2024Sun` and `password: Xk7qVw92` have the form of a type too. */
function isType(left: string, right: string): boolean {
  const [type] = TYPE.exec(right) ?? [];
  if (type === undefined || !isMostlyWords(type, MIN_TYPE_WORD_SHARE)) return false;
  return !/\d/.test(type) || (/[:=] $/.test(left) && !/\d$/.test(type));
}

function normalizeName(name: string): string {
  return name.replaceAll(/[\W_]/g, '').toLowerCase();
}
