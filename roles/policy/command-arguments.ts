import { GENERALS, hasTrait, resolveGeneralName } from '#protocols/generals.ts';
import { LESSON_ID_DIGITS } from '#protocols/records/lesson-record.ts';
import { parseFindingId } from '#protocols/work/finding-id.ts';
import { FILE_CODE_DIGITS, MAX_WAITING_FILES } from '#protocols/work/waiting-files.ts';
import { isHashPrefix } from './text-hash.ts';

/** What each command says, by its name. */
export interface CommandArguments {
  /** `specialists` has the full names of the generals that must read the change. */
  review: { readonly isFull: boolean; readonly specialists?: readonly string[] };
  why: NoArguments;
  /** The question is the whole comment, so it may continue on the next lines. */
  ask: NoArguments;
  /** The request is the whole comment. `hasText`: this line has some of it. */
  fix: { readonly hasText: boolean };
  prove: NoArguments;
  /** `finding` is the id of a remark. The reason may be empty, so that the reply can say what is missing. */
  override: { readonly hash?: string; readonly finding?: string; readonly reason: string };
  accept: { readonly codes: readonly string[] };
  /** `isAnyway`: also if the text was denied. */
  ok: { readonly hash?: string; readonly isAnyway?: true };
  deny: { readonly hash?: string; readonly reason?: string };
  steer: { readonly text: string };
  pause: NoArguments;
  resume: NoArguments;
  cancel: NoArguments;
  forget: { readonly id: string };
  help: NoArguments;
}

type NoArguments = Record<never, never>;

/** As people write them after `/mindmesh review`. */
export const SPECIALIST_NAMES = GENERALS.filter(({ name }) => hasTrait(name, 'specialist')).map(({ name }) =>
  name.replace(/-general$/, ''),
);

const MAX_TEXT_CHARS = 4_000;
const LESSON_ID = new RegExp(`^[0-9a-f]{${LESSON_ID_DIGITS}}$`, 'i');
const FILE_CODE = new RegExp(`^[0-9a-f]{${FILE_CODE_DIGITS}}$`);
/** People copy a hash or an id with its formatting, and punctuate it. */
const DECORATION = /^[`*_"'([]{1,3}|[`*_"')\]:;,.]{1,4}$/g;

export function parseNothing(args: string): NoArguments | undefined {
  return args === '' ? {} : undefined;
}

export function parseReview(args: string): CommandArguments['review'] | undefined {
  if (args === '' || args === 'full') return { isFull: args === 'full' };
  const specialists = [...new Set(splitWords(args.toLowerCase()).map(resolveGeneralName))];
  return specialists.every((name) => hasTrait(name, 'specialist')) ? { isFull: false, specialists } : undefined;
}

export function parseOverride(args: string): CommandArguments['override'] {
  const [first = '', ...more] = splitWords(args);
  const hash = first.toLowerCase();
  const finding = parseFindingId(first);
  if (finding === undefined && !isHashPrefix(hash)) return { reason: args.slice(0, MAX_TEXT_CHARS) };
  const reason = more.length === 0 ? '' : args.replace(/^\S+\s+/, '').slice(0, MAX_TEXT_CHARS);
  return finding === undefined ? { hash, reason } : { finding, reason };
}

export function parseAccept(args: string): CommandArguments['accept'] | undefined {
  const codes = [...new Set(splitWords(args.toLowerCase()))];
  return codes.length <= MAX_WAITING_FILES && codes.every((code) => FILE_CODE.test(code)) ? { codes } : undefined;
}

/** Returns the words of a line without the formatting and punctuation around them. */
export function splitWords(line: string): string[] {
  return line.split(/\s+/).map((word) => word.replaceAll(DECORATION, ''));
}

export function parseOk(args: string): CommandArguments['ok'] | undefined {
  const hash = args
    .toLowerCase()
    .replace(/(?:^|[ \t])anyway$/, '')
    .trimEnd();
  const anyway = hash.length < args.length && { isAnyway: true as const };
  if (hash === '') return { ...anyway };
  return isHashPrefix(hash) ? { hash, ...anyway } : undefined;
}

export function parseDeny(args: string): CommandArguments['deny'] {
  const [first = '', ...more] = args.split(/[ \t]+/);
  // A word such as `defaced` looks like a short hash and is read as one: that denies no more than its writer meant.
  const hash = first.toLowerCase();
  const hasHash = isHashPrefix(hash);
  const reason = (hasHash ? more.join(' ') : args).slice(0, MAX_TEXT_CHARS);
  return { ...(hasHash && { hash }), ...(reason !== '' && { reason }) };
}

export function parseSteer(args: string): CommandArguments['steer'] | undefined {
  return args === '' ? undefined : { text: args.slice(0, MAX_TEXT_CHARS) };
}

export function parseForget(args: string): CommandArguments['forget'] | undefined {
  return LESSON_ID.test(args) ? { id: args.toLowerCase() } : undefined;
}
