import { PRIVATE_KEY_KIND } from './private-keys.ts';
import { hasSessionValue, isBasicCredentials, isPasswordWithSlash } from './secret-shapes.ts';

/**
 * Formats of secrets as their services document them. Every repetition is bounded, so that matching takes linear time
 * on any input.
 */
export interface SecretPattern {
  readonly kind: string;
  /** Its only group is the start of the match that stays: the name of the secret. */
  readonly pattern: RegExp;
  /** Part of every match; searching for it is cheaper. */
  readonly hint?: string | RegExp;
  /** Checks what a pattern cannot. */
  readonly validate?: (match: SecretMatch) => boolean;
}

interface SecretMatch {
  readonly name: string;
  readonly value: string;
  /** The rest of the line before the name, as far as it is near. */
  readonly before: string;
}

export const ASSIGNED_KIND = 'an assigned password or token';
const URL_CREDENTIALS_KIND = 'credentials in an address';

/** A URL whose password is a variable: `${password}`, `$PASSWORD`, `#{password}`, `%(password)s`. */
const INTERPOLATED =
  /^(?:[\w.-]{0,20}|\W{1,2}[\w.]{1,80}\W?s?):(?:[$#]?\{{1,2}[\w.()]{1,80}\}{1,2}|\$[A-Z_]{1,80}|%\(\w{1,80}\)s|%[sv])$/;

/** Replaces a value that a tool does not show. */
export const WITHHELD = '[withheld]';

/** Secrets recognised by the text around them. An example in code, such as a password for a test, has the same form. */
export const PHRASE_PATTERNS: readonly SecretPattern[] = [
  // https://www.rfc-editor.org/rfc/rfc7518#section-6.2.2
  { kind: PRIVATE_KEY_KIND, hint: '"d', pattern: /(\\?"d\\?"\s{0,3}:\s{0,3}\\?")(?=\D{0,200}\d)[\w-]{40,1000}/g },
  // https://learn.microsoft.com/en-us/rest/api/storageservices/create-service-sas, and signed URLs of other services.
  {
    kind: URL_CREDENTIALS_KIND,
    pattern:
      /([?&](?:sig|signature|x-amz-(?:signature|credential|security-token)|x-goog-signature)=)[\w%+/.~-]{16,2000}={0,2}/gi,
  },
  { kind: 'a bearer token', pattern: /\b(Bearer\s{1,3})(?=[\w.~+/-]{0,300}\d)[\w.~+/-]{20,2000}={0,2}/gi },
  {
    kind: 'a name and password',
    pattern: /\b(Basic\s{1,3}|_?auth\\?["']?\s{0,2}[:=]\s{0,2}\\?["']?)[A-Za-z0-9+/]{8,1000}={0,2}/gi,
    validate: ({ value }) => isBasicCredentials(value),
  },
  {
    kind: 'a cookie',
    pattern:
      /\b((?:set-)?cookie\\{0,3}["']?(?::| ?=>|=(?=\[)|(?<=["']),)\s{0,3}(?:\[\]string\{|\[(?!a ))? ?(?:b?\\{0,3}["'])?)[^\r\n"'\\]{16,4000}/gi,
    validate: ({ value }) => hasSessionValue(value),
  },
  {
    kind: 'a Slack webhook',
    hint: 'https://',
    pattern: /\b(https:\/\/hooks\.slack\.com\/(?:services|workflows|triggers)\/)[\w/]{20,100}/g,
  },
  {
    kind: 'a Discord webhook',
    hint: 'https://',
    pattern:
      /\b(https:\/\/(?:\w{1,20}\.)?discord(?:app)?\.com\/api\/(?:v\d{1,2}\/)?webhooks\/)\d{5,25}\/[\w-]{30,100}/g,
  },
  {
    kind: 'a Teams webhook',
    hint: 'https://',
    pattern: /\b(https:\/\/[\w-]{1,60}\.webhook\.office\.com\/webhookb2\/)[\w@/-]{60,300}/g,
  },
  {
    kind: URL_CREDENTIALS_KIND,
    hint: '://',
    pattern: /\b([a-z][a-z0-9+.-]{1,20}:\/\/)[^\s/:@"'<>]{0,100}:[^\s/@"'<>][^\s/"'<>]{2,200}(?=@)/gi,
    validate: ({ value }) => !INTERPOLATED.test(value),
  },
  // A password in base64 often has a slash that nobody escaped.
  {
    kind: URL_CREDENTIALS_KIND,
    hint: '@',
    pattern:
      /\b([a-z][a-z0-9+.-]{1,20}:\/\/)[\w.%+~-]{0,100}:[\w+=!#?*~.%^&$-]{0,200}\/[\w+=!#?*~.%^&$/-]{0,200}(?=@[\w[${])/gi,
    validate: ({ name, value }) => isPasswordWithSlash(name, value.slice(value.indexOf(':') + 1)),
  },
  // https://github.com/go-sql-driver/mysql#dsn-data-source-name
  {
    kind: URL_CREDENTIALS_KIND,
    hint: /@(?:tcp|unix|cloudsql|\/)/,
    pattern:
      /(:)(?<=[\s"'`=(][\w.-]{1,80}:|^[\w.-]{1,80}:)(?!\/\/)[^\s"']{3,200}(?=@(?:tcp[46]?|unix|cloudsql)\(|@\/\w)/g,
    validate: ({ value }) => !INTERPOLATED.test(`:${value}`),
  },
  {
    kind: URL_CREDENTIALS_KIND,
    hint: 'jdbc:oracle:',
    pattern: /(jdbc:oracle:\w{1,10}:[\w$#]{1,80}\/)[^\s']{3,200}(?=@)/g,
    validate: ({ value }) => !INTERPOLATED.test(`:${value}`),
  },
  // https://www.gnu.org/software/inetutils/manual/html_node/The-_002enetrc-file.html
  {
    kind: ASSIGNED_KIND,
    pattern:
      /\b((?:machine\s{1,5}\S{1,200}|default)(?:\s{1,5}(?:login|account)\s{1,5}\S{1,200}){0,2}\s{1,5}password\s{1,5})\S{1,200}/gi,
    // Not the default password encoder.
    validate: ({ name, value }) => !/^default\s{1,5}password/i.test(name) || !/^[a-z]{1,20}\W{0,3}$/i.test(value),
  },
  // `curl -u NAME:PASSWORD`, also as a list of arguments. `docker run -u 1000:1000` has no letter.
  {
    kind: ASSIGNED_KIND,
    hint: '-u',
    pattern:
      /((?:-u|--user|--proxy-user)(?<=[\s"']-[\w-]{1,11})(?:=|\\{0,3}["']?,?\s{1,20})\\{0,3}["']?[\w.@-]{1,100}:)(?![$<{])(?=[^\s"']{0,200}[A-Za-z])[^\s"'\\]{3,200}/g,
    validate: ({ value, before }) =>
      /\bcurl\b/.test(before) ? !/^pass(?:word)?\W{0,3}$/i.test(value) : /^(?=.{8})\D{0,200}\d/.test(value),
  },
];

/** Kinds that tests and documentation contain examples of. */
export const EXAMPLE_KINDS: ReadonlySet<string> = new Set([
  ASSIGNED_KIND,
  URL_CREDENTIALS_KIND,
  'a name and password',
  'a cookie',
]);
