/**
 * How programs print a secret next to its name: a name, a separator, perhaps a wrapper, and the value. Every repetition
 * is bounded, so that matching takes linear time on any input.
 */

/** How much a value must look like a secret. The strictest of its name, separator and wrapper applies. */
export const DOUBT = {
  /** Any value, however short. */
  none: 0,
  /** Any value of a password's length. */
  short: 1,
  /** Not a label or a message either: `forgotPassword: "Forgot it?"`. */
  prose: 2,
  /** Only one word that has a digit or looks random: `token: "identifier"` is a lexer's. */
  words: 3,
} as const;
type Doubt = (typeof DOUBT)[keyof typeof DOUBT];

export interface Form {
  /** Matches from the end of the name to the value. */
  readonly separator: RegExp;
  readonly doubt: Doubt;
  /** `quoted` where an unquoted value is code or prose, or the pattern of a value that may contain spaces. */
  readonly value?: 'quoted' | RegExp;
}

interface Name {
  /** Matches the end of the whole name. */
  readonly pattern: RegExp;
  readonly doubt: Doubt;
  /** The first whose separator matches applies. */
  readonly forms: readonly Form[];
}

const raw = String.raw;
const sticky = (source: string) => new RegExp(source, 'iy');

/** JSON within JSON escapes its quotes and line ends, and some encoders escape angle brackets. */
export const QUOTE = raw`(?:\\{0,7}["']|\\{1,4}u002[27]|&quot;)`;
const LT = raw`(?:<|\\{1,4}u003c)`;
const GT = raw`(?:>|\\{1,4}u003e)`;
const LINE_END = raw`(?:\r?\n|\\{1,4}n)`;
/** White space, also across the lines of a dump or a diff. */
const SPACE = raw`(?:\n[+-](?= {2})|\s|\\{1,4}[nrt]){0,80}`;
const NAME = raw`[\w.:-]{1,80}`;
/** Between two arguments: in a shell, or in a list of any language. The next one's quote is not included. */
const NEXT_ARGUMENT = raw`(?:(?:${QUOTE},${SPACE}(?=b?${QUOTE})|, |${QUOTE}?(?: {1,8}(?:\\\n${SPACE})?|${LINE_END} {0,40}- ))(?!${QUOTE}?-))`;

/** The end of a key: `"password"`, `[password]`, `user%5Bpassword%5D`, PHP's `["password":"User":private]`. */
const KEY_END = raw`(?:${QUOTE}?(?<=(?:\[|%5B)${QUOTE}?${NAME}${QUOTE}?)(?::[\w"\\:]{1,100})?(?:\]|%5D)|${QUOTE})?`;
/** The rest of `name: DB_PASSWORD, value`, in any notation. One other field may be in between. */
const FIELD_END = raw`${QUOTE}?(?:${LT}/\w{1,20}${GT})?[,;]?${SPACE}`;
const VALUE_FIELD = raw`(?<=(?:name|key)(?:\W|\\u003e){1,12}[\w./-]{1,80})${FIELD_END}(?:${QUOTE}?type\W{1,12}\w{1,20}${FIELD_END})?(?:${QUOTE}|[[:]|${LT})?(?:parameter)?value`;

/** `"Value": "…", "Name": "DB_PASSWORD"`: matches at the end of the name, and captures from the value to there. */
export const VALUE_BEFORE = sticky(
  raw`(?<=[{,]${SPACE}${QUOTE}?value${QUOTE}?: ?(${QUOTE}[^\n"']{1,200}${QUOTE},${SPACE}${QUOTE}?(?:name|key)${QUOTE}?: ?${QUOTE}${NAME}))`,
);

const XML_TEXT = sticky(raw`(?:(?!${LT}|\]\]>)[^\r\n]){1,1000}(?=(?:\]\]>)?${SPACE}${LT}/)`);
const XML_CONTENT = raw`${GT}${SPACE}(?:<!\[CDATA\[)?`;

const OPTION: Form = {
  separator: sticky(raw`(?<=(?:^|[\s"'[])--?[a-z][\w.-]{0,60})${NEXT_ARGUMENT}`),
  doubt: DOUBT.prose,
};

const ASSIGNMENT = raw`(?:${VALUE_FIELD})?${KEY_END}(?: {0,40}:?=|\s{0,3}:)(?:[ \t]{4,40}(?=\S)|\s{0,3})`;
const VARIANT_WORD = [
  'prod(?:uction)?|prd|stag(?:e|ing)|stg|dev(?:elopment)?|test|qa|uat|live|local|sandbox|ci|eu|us',
  'old|new|previous|primary|secondary|replica|backup|admin',
].join('|');
/** The end of a name that tells one secret from its siblings: `_PROD`, `Prod`, `-eu-2`, `2`. Ignores case. */
export const VARIANT = raw`(?:[_.-]?(?:${VARIANT_WORD}|v?\d{1,2}(?!\d))){1,3}`;
/** Words of settings that are about a password, and do not contain it. */
export const ABOUT_PASSWORD = [
  'FILE|PATH|DIR|URL|URI|ENDPOINT|ARN|ID|NAME|KEY|REF|SECRET|ENV|VAR|PARAM|PARAMETER|FIELD|HEADER|COMMAND|CMD|SOURCE',
  'LENGTH|LEN|MIN|MAX|POLICY|REGEX|PATTERN|CHARS|CHARSET|RESET|TTL|TIMEOUT|AGE|EXPIRY|EXPIRES|AT|DATE|VERSION',
  'TYPE|MODE|FORMAT|METHOD|SCHEME|ALGO|ALGORITHM|HASHERS?|ENCODER|ENCODING|ENCRYPTION|PROMPT|LABEL|ERROR|MESSAGE',
  'INPUT|SELECTOR|CLASS|HINT|TEXT|TITLE|RULES?|TEST',
].join('|');

/** Any other end of a password's name: `DB_PASSWORD_BILLING=…`, `dbPasswordBilling: "…"` */
const OTHER_SUFFIX: Form = {
  separator: sticky(
    raw`(?:[_-]?(?!(?:${ABOUT_PASSWORD})(?-i:(?![a-z])(?!(?<=[A-Z])[A-Z])))(?-i:(?<=[_-])[A-Za-z\d]{1,20}(?![A-Za-z\d])|(?<![_-])[A-Z][a-z\d]{1,20}(?![a-z\d]))){1,3}(?:=(?!=)|${ASSIGNMENT}(?=${QUOTE}))(?!${QUOTE}?\d{1,20}\b)`,
  ),
  doubt: DOUBT.words,
};

const FIELD_FORMS: readonly Form[] = [
  // `DB_PASSWORD_PROD=…`, `dbPasswordProd=…`, but not the test class `ResetPasswordTest`.
  { separator: sticky(raw`(?-i:(?!Test(?<=\b[A-Z]\w{1,80})))${VARIANT}${ASSIGNMENT}`), doubt: DOUBT.prose },
  // PHP's print_r: `[password] => …`
  {
    separator: sticky(raw`(?:${VALUE_FIELD})?(?<=\[${NAME})(?::[\w\\:]{1,100})?\] => (?!Array\b|${QUOTE})`),
    doubt: DOUBT.short,
    value: sticky(raw`(?:(?! \[\w{1,80}\] =>| \)|\\{1,4}n|${QUOTE}[,}])[^\r\n]){1,1000}`),
  },
  { separator: sticky(raw`(?<=\[${NAME})\] => Array${SPACE}\(${SPACE}\[0\] => `), doubt: DOUBT.prose },
  // Ruby, Perl, PHP, and a Map of JavaScript: `"password" => "…"`. Unquoted, it is the body of a function.
  {
    separator: sticky(raw`(?:${VALUE_FIELD})?${KEY_END} {0,40}=${GT}${SPACE}`),
    doubt: DOUBT.short,
    value: 'quoted',
  },
  // JDBC and ODBC: `;password={…}`
  { separator: sticky(raw`(?<=;${NAME})=\{`), doubt: DOUBT.prose, value: sticky(raw`[^\r\n}]{1,200}(?=\})`) },
  // YAML with the value on the next line: `password: |`, or a list.
  {
    separator: sticky(raw`:(?: [|>][+-]?${LINE_END}${SPACE}|${LINE_END} {0,40}- )(?![\w-]{1,80}:\s)`),
    doubt: DOUBT.words,
  },
  // `password=…`, `"password": "…"`, `Password:…`, `key="password" value="…"`
  { separator: sticky(ASSIGNMENT), doubt: DOUBT.short },
  // XML: `<password>…`, `<name>password</name><value>…`, and property lists.
  {
    separator: sticky(
      raw`(?:(?<=${LT}${NAME})(?: [^<>\n]{1,200})?|${VALUE_FIELD}|</key>${SPACE}<string)${XML_CONTENT}`,
    ),
    doubt: DOUBT.short,
    value: XML_TEXT,
  },
  // `<entry key="password">…`. Translations have the same form.
  {
    separator: sticky(`(?<=(?:name|key)=${QUOTE}${NAME})${QUOTE}${XML_CONTENT}`),
    doubt: DOUBT.prose,
    value: XML_TEXT,
  },
  // PHP's serialize: `s:8:"password";s:15:"…"`
  { separator: sticky(raw`${QUOTE};s:\d{1,4}:`), doubt: DOUBT.short, value: 'quoted' },
  OPTION,
  // Pairs and flat lists of headers: `('password', '…')`. A list of field names has the same form.
  { separator: sticky(raw`(?<=(?:${QUOTE}|[[(] ?:)${NAME})${QUOTE}?,${SPACE}`), doubt: DOUBT.words, value: 'quoted' },
  // Unquoted pairs of .NET and Go: `[Password, …]`, `{DB_PASSWORD …}`
  { separator: sticky(raw`(?<=\[${NAME}), (?=\S{1,200}\])|(?<=\{${NAME}) (?=[^\s|]{1,200}[ }])`), doubt: DOUBT.words },
];

const PASSWORD_FORMS: readonly Form[] = [
  // SQL: `ALTER USER app WITH PASSWORD '…'`, `SET PASSWORD FOR app = '…'`, `OPTIONS (password '…')`
  {
    separator: sticky(
      raw`(?: for \S{1,100} =)? {1,8}(?=[EN]?${QUOTE})(?<=\b(?:(?:create|alter) (?:user|role)\b[^;\n]{0,200}|with|encrypted|login|set)\W{1,20}password(?: for \S{1,100} =)? {1,8})`,
    ),
    doubt: DOUBT.none,
    value: 'quoted',
  },
  ...FIELD_FORMS,
  OTHER_SUFFIX,
  // `invalid password "…"`, `PASSWORD('…')`
  { separator: sticky(raw`(?<=\Wpassword)[ (]`), doubt: DOUBT.words, value: 'quoted' },
];

/** SMTP and IMAP name a mechanism after `AUTH`, and a log may have a time, an address or a field there. */
const NOT_REDIS_PASSWORD = raw`(?!${QUOTE}?(?:[A-Z\d]{1,12}-[A-Z\d-]{1,20}\b|[\d.:TZ-]{1,40}(?![\w+/])|[\w.-]{1,40}=[\w"]|[[/]))`;

const AUTH_FORMS: readonly Form[] = [
  // HTTP clients: `auth: 'app:…'`
  {
    separator: sticky(raw`${KEY_END} ?(?::|=>?) ?${QUOTE}[\w.@-]{0,100}:(?!//)`),
    doubt: DOUBT.words,
    value: sticky(raw`[^\s"'\\]{1,200}(?=${QUOTE})`),
  },
  // A failed command of ioredis: `name: 'auth', args: ['user', '…']`
  {
    separator: sticky(
      raw`(?<=name\W{1,20}auth)${QUOTE},${SPACE}${QUOTE}?args${QUOTE}?: ?\[${SPACE}(?:${QUOTE}${NAME}${QUOTE},${SPACE}(?=${QUOTE}))?`,
    ),
    doubt: DOUBT.short,
    value: 'quoted',
  },
  // Redis: `AUTH user …` at the end of a line, or `AUTH …`, also as MONITOR quotes it.
  {
    separator: new RegExp(
      raw`(?<=(?:^|[\s"'])AUTH|"auth(?=\\{0,7}" ))${QUOTE}? (?:${QUOTE}?(?!failed|error|user|for|ok)[a-z][a-z_-]{0,40}${QUOTE}? (?=\S{1,200}(?:$|[\r\n])))?${NOT_REDIS_PASSWORD}`,
      'y',
    ),
    doubt: DOUBT.words,
  },
];

/** The arguments of one command, up to an option. */
function afterOption(option: string, doubt: Doubt = DOUBT.none): Form {
  const separator = raw`(?=[\s"',\\])(?:(?! [|&]|; )[^\n\x60]|(?<=[,\\])\n|\n(?= {0,40}- )){0,300}?[\s"']${option}`;
  return { separator: new RegExp(separator, 'y'), doubt };
}

/** Programs that take a password with a short option. */
const PROGRAMS: Readonly<Record<string, Form>> = {
  // `-p3306:3306` publishes the port of a container with that name.
  'mysql(?:dump|admin|import|check)?|mariadb(?:-dump|-admin)?': afterOption(raw`-p(?!\d{1,5}:\d|["'][\s,\]])`),
  '(?:redis|valkey)-cli': afterOption(`-a${NEXT_ARGUMENT}`),
  sshpass: { separator: new RegExp(raw`${QUOTE}?,? ${QUOTE}?-p${NEXT_ARGUMENT}?`, 'y'), doubt: DOUBT.none },
  'mongo(?:sh|dump|restore)?|login': afterOption(raw`-p${NEXT_ARGUMENT}(?![\d.:]{1,30}\s)`, DOUBT.prose),
  // Oracle: `sqlplus -s scott/…@db`
  'sqlplus|sqlldr|expdp|impdp|rman': {
    separator: sticky(
      raw`(?:${NEXT_ARGUMENT}|${QUOTE}?,? )(?:${QUOTE}?(?:-\w{1,10}|target)${QUOTE}?,? ){0,4}${QUOTE}?(?:userid=)?[\w$#]{1,80}/${QUOTE}?(?!pass(?:word)?\b)`,
    ),
    doubt: DOUBT.none,
    value: sticky(raw`[^\s@"'\\\x60]{1,200}(?=$|[\s@"'\\\x60])(?<!\.sql)`),
  },
  sqlcmd: afterOption(`-P${NEXT_ARGUMENT}`),
  'ldap(?:search|add|modify)': afterOption(`-w${NEXT_ARGUMENT}`),
};

/** Most keys are those of a cache or a map. */
const KEY_KINDS = 'secret|api|private|access|account|encryption|signing|master|license|subscription';
/** Skips the most frequent case early: `the token has expired`, but not `--token abc`. */
const NOT_IN_SENTENCE = '(?!(?<= (?:token|secret|password)) (?!for |value)[a-z]{2})';

/** Finds the last word of every name below. This is the only pattern that reads the whole text. */
export const LAST_WORD = new RegExp(
  `(?:pass(?:word|wd|phrase)?|pwd|secret|token|key(?:_base)?(?<=(?:${KEY_KINDS})[_-]?key(?:_base)?|--[a-z-]{0,60}key)|auth(?:orization)?|identified|${Object.keys(PROGRAMS).join('|')})(?-i:(?![a-z]|(?<![a-z])[A-Z]))${NOT_IN_SENTENCE}`,
  'gi',
);

/** The first that matches applies. */
export const NAMES: readonly Name[] = [
  { pattern: /(?<![a-z])pass(?:word|wd|phrase)$/i, doubt: DOUBT.none, forms: PASSWORD_FORMS },
  {
    pattern:
      /(?<![a-z])(?:pwd|(?:client)?secret|(?:secret(?:[_-]?access)?|api|private)[_-]?key|(?:access|auth)[_-]?token)$/i,
    doubt: DOUBT.short,
    forms: FIELD_FORMS,
  },
  // The end of a longer word: `dbPassword`, `PGPASSWORD`.
  {
    pattern: /(?:pass(?:word|wd|phrase)|apikey|secretkey|_key_base)$/i,
    doubt: DOUBT.prose,
    forms: [...FIELD_FORMS, OTHER_SUFFIX],
  },
  // `existingSecret` and `imagePullSecret` name a Secret of Kubernetes.
  {
    pattern: new RegExp(
      `(?:token|authorization|(?<!existing|pull|tls)secret|(?:^|[_.-]|db|store|key|require)pass|(?:${KEY_KINDS})[_-]?key)$`,
      'i',
    ),
    doubt: DOUBT.words,
    forms: FIELD_FORMS,
  },
  { pattern: /^--[a-z-]{0,60}key$/, doubt: DOUBT.words, forms: [OPTION, { separator: /=/y, doubt: DOUBT.words }] },
  { pattern: /(?:^|[_.-])auth$/i, doubt: DOUBT.short, forms: AUTH_FORMS },
  // MySQL, MariaDB and Oracle, which needs no quotes.
  {
    pattern: /^identified$/i,
    doubt: DOUBT.none,
    forms: [
      {
        separator: sticky(
          raw`(?<=(?:\b(?:user|role|grant) [^;]{1,200}|["'] )identified)(?: with \S{1,40})? (?:by|as) (?=${QUOTE})`,
        ),
        doubt: DOUBT.none,
      },
      { separator: sticky(raw`(?<=(?:create|alter) user \S{1,80} identified) by `), doubt: DOUBT.short },
    ],
  },
  ...Object.entries(PROGRAMS).map(([program, form]) => ({
    // Not a directory such as /var/lib/mysql.
    pattern: new RegExp(`(?:^|bin/)(?:${program})$`),
    doubt: DOUBT.none,
    forms: [form],
  })),
];

/** What may come between a separator and its value. */
export const WRAPPERS: readonly { readonly pattern: RegExp; readonly doubt: Doubt; readonly isList?: true }[] = [
  // Rust's options, PHP's var_dump, and a quote within a quoted word of a shell or of SQL.
  {
    pattern: sticky(raw`(?:Some\(${SPACE}|string\(\d{1,4}\) |'\\'|'(?='\w))(?=${QUOTE})`),
    doubt: DOUBT.short,
  },
  // Headers and forms have lists of values.
  { pattern: sticky(raw`(?:\[\]string\{|\[)${SPACE}(?=b?${QUOTE})`), doubt: DOUBT.prose, isList: true },
  { pattern: sticky(raw`(?:Optional)?\[(?=(?:\w{1,10} )?[^\s\]]{1,1000}\](?![a-z0-9]))`), doubt: DOUBT.words },
];
