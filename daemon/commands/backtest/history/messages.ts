/** A commit or a pull request that a message names. */
export interface Reference {
  /** A hash, which may be abbreviated, or `#` and a number. */
  readonly target: string;
  /** The words that name it. */
  readonly quote: string;
}

const HASH = String.raw`[0-9a-f]{7,64}\b`;
const COMMIT = String.raw`(?:commit:?\s+)?(?:https?://\S{1,200}/commit/)?[\x60(]?(?<hash>${HASH})`;
const PULL_REQUEST = String.raw`(?:(?:PR|pull request)\s*#?|#|https?://\S{1,200}/pulls?/)(?<number>\d{1,9})\b`;
const CAUSE = String.raw`(?:regress(?:ion|ions|ed)|introduced|caused|broken?|bug|fallout)\s+(?:in|by|from|with|since|after)`;
const CULPRIT_FORMS = [
  // "Fixes #12" names an issue, so only a hash counts here.
  new RegExp(String.raw`\bfixes:?\s+${COMMIT}`, 'gi'),
  new RegExp(String.raw`\b${CAUSE}:?\s+(?:the\s+)?(?:${PULL_REQUEST}|${COMMIT})`, 'gi'),
  new RegExp(
    String.raw`(?:${PULL_REQUEST}|\b${COMMIT})[\x60)]?\s+(?:broke|regressed|introduced\s+a\s+(?:bug|regression))\b`,
    'gi',
  ),
];
const REVERT_FORMS = [
  new RegExp(`^This reverts ${COMMIT}`, 'gim'),
  /^Reverts [\w.-]+\/[\w.-]+#(?<number>\d{1,9})\b/gm,
  /^Revert ".*\(#(?<number>\d{1,9})\)"/g,
];
const REVERT_BOILERPLATE =
  /^.{0,40}\bRevert:? ".*"|^(?:\* )?Revert ".*|^This reverts commit \w+(?:, reversing\s+changes made to \w+)?|^Reverts \S+#\d+|^(?:[\w-]+-(?:by|id|on)|Refs): .*|^\(cherry picked from .*/gim;
/** Without these words, the subject of a revert only says what is reverted. */
const REVERT_CAUSE =
  /\b(?:because|since|due to|to (?:fix|avoid)|caus(?:e[sd]|ing)|breaks|broken?|crash\w*|regress\w+)\b/i;

const CONVENTIONAL_TYPE =
  /^(?<type>(?:bug|hot)?fix|feat(?:ure)?|docs?|tests?|ci|build|chore|style|refactor|perf|deps|release)(?:\((?<scope>[^)]*)\))?!?:/i;
const FIX_WORD =
  /(?<![\w-])(?:(?:bug|hot)?fix(?:e[sd]|ing)?|bug|regression)(?![\w-])|^(?:[\w/ -]{1,30}: )?(?:correct|repair|prevent|(?:avoid|resolve)\b.*\b(?:crash|panic|leak|race|deadlock|overflow|error))|🐛|:bug:/iu;
const TRANSLATED_FIX_WORDS = [
  // Portuguese, Spanish, French and Italian.
  /\b(?:corrig[ei\u00e9]|corre[c\u00e7][a\u00e3o\u00f5]|corregg?[ei]|correcci[o\u00f3]n|correctif|correzion|corrett[oa]|consert[aeo]|arregl[aeo]|solucion[ae]|risolt[oa])|^correction\b/i,
  // German, Dutch, Polish and Turkish.
  /\b(?:(?:fehler)?beheb|behoben|korrigier|gefixt|opgelost|napraw|d\u00fczelt)/i,
  // Russian and Ukrainian.
  /(?:\u0438\u0441|\u0432\u0438)\u043f\u0440\u0430\u0432|\u043f\u043e\u0447\u0438\u043d[\u0438\u0435]/i,
  // Chinese, Japanese and Korean.
  /\u4fee[\u590d\u5fa9\u6b63]|\u4e0d\u5177\u5408|(?:\ubc84\uadf8|\uc624\ub958) ?\uc218\uc815/,
];
const FIX_BRANCH = /(?:from \S+?\/|branch ')(?:\S+\/)?(?:bug|hot)?fix[/_-]/i;
const CHORE = String.raw`typos?|spelling|grammar|wording|docs?|documentation|docstrings?|readme|changelog|lint(?:s|er|ing)?|clippy|eslint|ruff|mypy|flake8|fmt|(?:\w+ )?(?:unit |e2e |integration |flaky |failing |broken )tests?|tests?|ci|deps|dependenc(?:y|ies)|builds?|compilation|(?:compiler|type|typing) (?:errors?|warnings?|hints?)|typing|(?:merge|rebase) conflicts?|(?:review|PR) (?:comments?|feedback)`;
const CHORE_SCOPE = new RegExp(`^(?:${CHORE}|e2e|deps-dev|release|types)$`, 'i');
/** The chore is the object of the fix. "Fix a crash in the test runner" is a bug. */
const CHORE_SUBJECT = new RegExp(
  String.raw`\bfix(?:e[sd]|ing)?(?:\([^)]*\))?:? (?:(?:fix|an?|the|some|more|few|minor|small) )*(?:${CHORE}|comments?|formatting|warnings?)(?:$|[,.]| (?:\(|(?:in|on|for|and|after|errors?|warnings?|issues?|failures?)\b))|\b(?:typos?|spelling|clippy|eslint|golangci|linter|flaky|bump)\b|^(?:fixup|squash)!|^(?:types?|tests?|docs?|lint|ci|build) fix`,
  'i',
);
const MECHANICAL_SUBJECT =
  /^style(?:\([^)]*\))?:|^(?:\w+(?:\([^)]*\))?: )?(?:re-?format\b|re-?indent\b|rename \S+ (?:to|->) \S+(?: \(#\d+\))?$|(?:(?:run|apply|fix) )?(?:format(?:ting)?|prettier|black|gofmt|gofumpt|rustfmt|(?:cargo|go) fmt|clang-format|ruff format|whitespace)(?: (?:the )?(?:code|files|sources|everything))?(?: \(#\d+\))?$)/i;
const IMPORT_SUBJECT = /^(?:\w+: )?(?:initial|first) (?:commit|import|check-?in)\b/i;
const MERGED_PULL_REQUEST = /^Merge pull request (?:'(?<title>.*)' \()?#(?<number>\d+)/;
const SYNC_SUBJECT =
  /^Merge (?:remote-tracking branch |branch '[^']*' of |(?:branch )?'?(?:\w+[/:])?(?:main|master|trunk|develop)'?(?: into |$))/;

/** Returns the first line, or the title of the pull request that a merge commit merged. */
export function readSubject(message: string): string {
  const [first = '', ...rest] = message.split('\n').filter((line) => line.trim() !== '');
  const merged = MERGED_PULL_REQUEST.exec(first)?.groups;
  const hasTitleInBody = merged !== undefined || /^See merge request /m.test(message);
  return (merged?.title ?? (hasTitleInBody ? rest[0] : undefined) ?? first).trim();
}

/** Returns the number that a forge wrote into the message of a squash or merge commit. */
export function readPullRequest(message: string): number | undefined {
  const [first = ''] = message.split('\n', 1);
  const number = MERGED_PULL_REQUEST.exec(first)?.groups?.number ?? /\(#(\d{1,9})\)\s*$/.exec(first)?.[1];
  return number === undefined ? undefined : Number(number);
}

/** Returns the changes that a message blames for a bug. */
export function listNamedCulprits(message: string): Reference[] {
  return listReferences(message, CULPRIT_FORMS);
}

export function listReverted(message: string): Reference[] {
  return listReferences(message, REVERT_FORMS);
}

/** Returns the subject that the subject of a revert quotes. */
export function readRevertedSubject(subject: string): string | undefined {
  return /^(?:\S+: )?Revert:? "(.+)"(?: \(#\d+\))?$/i.exec(subject)?.[1];
}

/** Whether the message of a revert gives a reason, besides the words that git and forges write. */
export function explainsRevert(message: string): boolean {
  const [subject = '', ...body] = message.replaceAll(REVERT_BOILERPLATE, '').split('\n');
  const isReason =
    REVERT_CAUSE.test(subject) || (hasFixWord(subject) && !/\b(?:revert|undo|roll ?back)/i.test(subject));
  return isReason || /\p{L}/u.test(body.join(''));
}

function listReferences(message: string, forms: readonly RegExp[]): Reference[] {
  return forms
    .flatMap((form) => [...message.matchAll(form)])
    .map(({ 0: quote, groups }) => ({
      target: groups?.hash?.toLowerCase() ?? `#${groups?.number}`,
      quote: quote.replaceAll(/\s+/g, ' '),
    }));
}

/** Whether a message says that its commit corrects the behaviour of the product. */
export function announcesFix(message: string): boolean {
  const subject = readSubject(message);
  const { type, scope = '' } = CONVENTIONAL_TYPE.exec(subject)?.groups ?? {};
  if (CHORE_SCOPE.test(scope) || CHORE_SUBJECT.test(subject) || isMechanical(subject)) return false;
  // "Use the helper introduced in #4" blames nothing.
  const isBlame = ({ quote }: Reference) => !/^introduced/i.test(quote) || hasFixWord(message);
  if (listNamedCulprits(message).some(isBlame)) return true;
  if (type !== undefined) return /fix$/i.test(type);
  return hasFixWord(subject) || FIX_BRANCH.test(message.split('\n', 1)[0] ?? '');
}

function hasFixWord(text: string): boolean {
  return [FIX_WORD, ...TRANSLATED_FIX_WORDS].some((form) => form.test(text));
}

/** Whether a subject says that its commit only formats or renames. */
export function isMechanical(subject: string): boolean {
  return MECHANICAL_SUBJECT.test(subject);
}

export function isImport(subject: string): boolean {
  return IMPORT_SUBJECT.test(subject);
}

/** Whether a merge only updates a branch, as `git pull` does, and so is no change that anybody reviews. */
export function isSyncMerge(message: string): boolean {
  return SYNC_SUBJECT.test(message.split('\n', 1)[0] ?? '');
}
