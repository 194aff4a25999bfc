import { asObject, parseJson } from '#lib/json.ts';
import { toForgeHost } from '#protocols/repositories/repository-name.ts';
import { readRepositoryPattern } from '#protocols/repositories/repository-pattern.ts';

/**
 * Recognises commits in tags, labels and annotations. An annotation may hold a secret, also one that looks like a hash,
 * so a value counts only where its key or the words before it say what it is.
 */

/** What a label, an annotation or a variable says about the origin of a workload. */
export interface Provenance {
  readonly commit?: string;
  readonly repository?: string;
  readonly pullRequest?: string;
}

/** 32 digits are a checksum. */
const HASH = /^(?!.{32}$)[0-9a-f]{7,40}$/;
/** `sha-1234567`, `v1.2.3-4-g1234567`, `main@sha1:…` */
const MARKED_HASH = /(?:(?:^|[-_.+@])(?:sha1?|git|commit)[-_.:]?|[-_.+]g)([0-9a-f]{7,40})(?=$|[-_.+])/;
const DIGEST_OR_UUID = /sha(?:256|384|512)[-_.:][0-9a-f]+|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
/** `1700000000`, `b1234567`, `20260131a`, `defaced` */
const NUMBER_OR_WORD = /^(?:b?\d{1,39}|[a-f]?20\d\d[01]\d[0-3]\d{1,7}[a-f]?|[a-f]{1,39})$/;
const VERSION = /^v?\d{1,4}\.\d{1,4}(?:\.\d{1,6})?(?:[-+][\w.+-]{1,40})?$/;

/** Returns the commit in an image tag or a revision, but no digest, date or build number. */
export function findCommit(tag: string): string | undefined {
  const text = tag.replace(DIGEST_OR_UUID, '');
  const marked = MARKED_HASH.exec(text)?.[1] ?? '';
  return HASH.test(marked) ? marked : splitTag(text).findLast((word) => HASH.test(word) && !NUMBER_OR_WORD.test(word));
}

/** `20260131`, `2601311405`, `1700000000`, `0000041` */
const TIME_OR_PADDED = /^(?:[a-f]?20\d\d[01]\d[0-3]\d|2\d[01]\d[0-3]\d[0-2]\d[0-5]\d$|1\d{9}(?:\d{3})?$|000)/;
/** Two build numbers differ only in their last digits, and two hashes almost never do. */
const COUNTING_DIGITS = 4;

/**
 * Returns a hash that looks like a number or a word, if another tag of the same shape has a commit in its place.
 * @param others the tags of the other revisions
 */
export function inferCommit(tag: string, others: readonly string[]): string | undefined {
  const words = splitTag(tag);
  const alike = others.filter((other) => toShape(other) === toShape(tag));
  return words.findLast((word, at) => {
    if (!HASH.test(word) || TIME_OR_PADDED.test(word)) return false;
    const rivals = alike
      .map((other) => ({ text: splitTag(other)[at] ?? '', commit: findCommit(other) }))
      .filter(({ text }) => text !== word && text.length === word.length);
    const isCounting = rivals.some(({ text }) => text.startsWith(word.slice(0, -COUNTING_DIGITS)));
    return !isCounting && rivals.some(({ text, commit }) => text === commit);
  });
}

function splitTag(tag: string): string[] {
  return tag.split(/[-_.+/]/);
}

/** `main-abc1234-17` → `main-#-#` */
function toShape(tag: string): string {
  return tag.replace(/[0-9a-f]{7,}|\d+/g, '#');
}

export function isVersion(text: string): boolean {
  return VERSION.test(text);
}

const LOCATION = /^([a-z0-9.-]{1,100})(?::\d{1,5})?[/:]((?:[\w.-]{1,100}\/){1,4}[\w.-]{1,100}?)(?:\.git)?\/?$/i;
const OWNER_AND_NAME = /^[\w-]{1,39}\/[\w.-]{1,100}$/;

/** Returns the name that the mesh has for a repository, without the credentials and the query of its URL. */
export function parseRepository(url: string): string | undefined {
  if (OWNER_AND_NAME.test(url)) return url;
  const location = url.slice(url.lastIndexOf('@') + 1).replace(/^[a-z+]{1,10}:\/\/|[?#].*/gs, '');
  const [, host, path] = LOCATION.exec(location) ?? [];
  const site = URL.parse(`https://${host}`);
  return path && site ? readRepositoryPattern(`${toForgeHost(site.href)}/${path}`) : undefined;
}

/** Both match the name of a key, without the prefix up to its slash. */
const COMMIT_KEY =
  /^(?:org\.opencontainers\.image\.revision|(?:org\.label-schema\.)?vcs[._-]?(?:ref|revision)|(?:(?:dd|ci|app|build|source)[._-])?(?:(?:git[._-]?)?commit(?:[._-]?(?:sha|id|hash))?|git(?:hub)?[._-]?(?:sha|hash|ref|rev|revision)))$/i;
const REPOSITORY_KEY =
  /^(?:org\.opencontainers\.image\.source|(?:org\.label-schema\.)?vcs-ur[il]|(?:dd_)?(?:git[._-]?)?repo(?:sitory)?(?:[._-]?url)?|git(?:[._-]?url)?|project-slug)$/i;
/** Datadog's tags, as a JSON object. */
const TAGS_KEY = /^ad\.datadoghq\.com\/(?:[\w-]+\.)?tags$/;
export const CHANGE_CAUSE = 'kubernetes.io/change-cause';
/** Rancher Fleet and Config Sync write the commit that they applied. */
export const MANIFEST_COMMIT_KEYS: readonly string[] = ['fleet.cattle.io/commit', 'configmanagement.gke.io/token'];
/** A longer value is not searched. */
const MAX_PROVENANCE_CHARS = 2_000;

export function readProvenance(key: string, value: unknown): Provenance {
  if (typeof value !== 'string' || value.length > MAX_PROVENANCE_CHARS) return {};
  if (key === CHANGE_CAUSE) return parseChangeCause(value);
  if (TAGS_KEY.test(key)) {
    const tags = asObject(parseJson(value));
    const read = (tag: string) => readProvenance(tag, tags[tag]);
    return { ...read('git.commit.sha'), ...read('git.repository_url') };
  }
  const name = key.slice(key.lastIndexOf('/') + 1);
  if (COMMIT_KEY.test(name) || MANIFEST_COMMIT_KEYS.includes(key))
    return { commit: HASH.test(value) ? value : findCommit(value) };
  return REPOSITORY_KEY.test(name) ? { repository: parseRepository(value) } : {};
}

const NAMED_COMMIT =
  /(?:^|(?<![\w-])(?:git[ _-]?)?(?:commit(?:[ _-]sha)?|sha)[ =:/]{1,2})([0-9a-f]{7,40})(?![\w=@-])|(?<![\w-])(?:revision|deploy(?:ed|ing|ment)?(?: of)?)[ :]{1,2}([\w.-]+)/gi;
/** A bare `#41` may be a build. */
const NAMED_PULL_REQUEST = /(?:\b(?:(?:pull|merge)[ -]request|PR)[ :-]{0,2}[#!]?|\/pulls?\/|\(#)(\d{1,7})\b/i;
const FORGE_LINK = /(https?:\/\/\S+?)\/(?:pulls?|commit)\/[0-9a-f]/;

function parseChangeCause(text: string): Provenance {
  // "Revision 1234567" and a number at the start may count anything; "commit 1234567" is a commit.
  const commits = [...text.matchAll(NAMED_COMMIT)].flatMap(([match, hash, word]) => {
    const commit = hash === undefined || match === hash ? findCommit(hash ?? word ?? '') : hash;
    return commit !== undefined && HASH.test(commit) ? [commit] : [];
  });
  return {
    commit: commits[0],
    repository: parseRepository(FORGE_LINK.exec(text)?.[1] ?? ''),
    pullRequest: NAMED_PULL_REQUEST.exec(text)?.[1],
  };
}
