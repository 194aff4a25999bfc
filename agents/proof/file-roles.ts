import { detectLanguage } from '#roles/text/diff/language.ts';
import { classifyPath } from '../runtime/rules/paths.ts';

/** Code that configures a runner or a build, or that tests share. It can change the result of any test. */
const TEST_SUPPORT = new RegExp(
  [
    String.raw`(?:^|/)(?:__mocks__|_*fixtures_*|testdata|test[-_]?(?:utils?|helpers?|support))(?:/|\.\w+$)`,
    String.raw`(?:^|/)(?:conftest|sitecustomize|usercustomize|noxfile)\.py$`,
    String.raw`(?:^|/)(?:build\.rs|setupTests\.\w+|spec_helper\.rb|\.[^/]+)$`,
    String.raw`(?:^|/)(?:vite|vitest|jest|babel|karma|playwright|ava|webpack|rollup)\.(?:[\w-]+\.)+[cm]?[jt]s$`,
  ].join('|'),
  'i',
);
/** By language, because `PodSpec.ts` and `openapi_spec.py` are product code. */
const TEST_NAME =
  /[._-]test\.\w+$|\.spec\.[cm]?[jt]sx?$|_spec\.(?:rb|lua)$|(?:^|\/)(?:test_[^/]+\.(?:py|rb)|tests?\.(?:py|rs|[cm]?js))$|Tests?\.(?:java|kt|scala|cs|swift|php)$/;
/** Their runners take every file of a test directory, whatever its name. */
const IN_TEST_DIRECTORY =
  /(?:^|\/)(?:tests?|__tests__)\/(?:.*\/)?(?!setup|helper|util|mod\.)[^/]+\.(?:[cm]?[jt]sx?|rs)$/;

const TEST_DATA =
  /(?:^|\/)(?:__mocks__|__snapshots__|snapshots|_*fixtures_*|test[-_]?(?:utils?|helpers?|support))\/|\.snap$/i;

/** Whether a file holds tests, and not what they share. */
export function isTestFile(path: string): boolean {
  const isCode = detectLanguage(path) !== undefined;
  return isCode && (TEST_NAME.test(path) || IN_TEST_DIRECTORY.test(path)) && !TEST_SUPPORT.test(path);
}

/** Whether a file is a test, or data or a helper that tests read. Manifests and lock files are not. */
export function belongsToTests(path: string): boolean {
  const kinds = classifyPath(path);
  if (kinds.has('manifest') || kinds.has('lock')) return false;
  return kinds.has('test') || isTestFile(path) || TEST_DATA.test(path);
}

/** Whether a file is code under test. Only such files may differ between the failing and the passing run. */
export function isProductFile(path: string): boolean {
  const kinds = classifyPath(path);
  return kinds.has('code') && !kinds.has('ci') && !isTestFile(path) && !TEST_SUPPORT.test(path);
}

/** Returns the language of a file; JavaScript and TypeScript share their tests. */
export function detectTestLanguage(path: string): string | undefined {
  return /\.(?:[cm]?[jt]sx?|vue|svelte)$/.test(path) ? 'JavaScript' : detectLanguage(path);
}
