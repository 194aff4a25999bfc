import type { TestCounts } from './runner-summaries.ts';

const ATTRIBUTE = /\b(tests|failures|errors|skipped|disabled)="(\d{1,9})"/g;
/** Longer opening tags of a suite are truncated; they contain directory and host names. */
const MAX_TAG_CHARS = 4_000;
const MAX_FAILURES = 50;
const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/**
 * Sums the suites of concatenated JUnit reports as written by pytest, Surefire and Gradle. An outer suite includes the
 * counts of its inner ones. Undefined if there is no suite.
 * https://github.com/testmoapp/junitxml
 */
export function parseJunitCounts(xml: string): TestCounts | undefined {
  let [depth, suites, tests, failed, skipped] = [0, 0, 0, 0, 0];
  for (let at = xml.indexOf('<'); at !== -1; at = xml.indexOf('<', at + 1)) {
    const end = findSectionEnd(xml, at);
    // Test output may contain anything, including tags.
    if (end !== undefined) {
      at = end;
      if (at === -1) break;
    } else if (xml.startsWith('</testsuite>', at)) depth -= 1;
    else if (/^<testsuite[\s>]/.test(xml.slice(at, at + 11))) {
      const close = xml.indexOf('>', at);
      const tag = xml.slice(at, close === -1 ? at : Math.min(close, at + MAX_TAG_CHARS));
      if (depth === 0) {
        const counts = Object.fromEntries([...tag.matchAll(ATTRIBUTE)].map(([, name, n]) => [name, Number(n)]));
        suites += 1;
        tests += counts.tests ?? 0;
        failed += (counts.failures ?? 0) + (counts.errors ?? 0);
        skipped += (counts.skipped ?? 0) + (counts.disabled ?? 0);
      }
      if (!tag.endsWith('/')) depth += 1;
    }
  }
  return suites === 0 ? undefined : { passed: Math.max(0, tests - failed - skipped), failed, skipped };
}

/**
 * Returns a line for each failed test of Surefire's or Gradle's reports that the output does not name, because a build
 * can silence its console.
 */
export function listUnnamedFailures(xml: string, output: string): string[] {
  // Other runners wrap their suites.
  if (xml.includes('<testsuites')) return [];
  const lines: string[] = [];
  let test = '';
  for (let at = xml.indexOf('<'); at !== -1 && lines.length < MAX_FAILURES; at = xml.indexOf('<', at + 1)) {
    at = findSectionEnd(xml, at) ?? at;
    if (at === -1) break;
    const tag = /^<(testcase|failure|error)\b[^>]*/.exec(xml.slice(at, at + MAX_TAG_CHARS));
    if (tag?.[1] === 'testcase') test = tag[0];
    else if (tag !== null) {
      const name = readAttribute(test, 'name').replace(/\(.*/, '');
      const line = `FAILED ${readAttribute(test, 'classname')}.${name}: ${readAttribute(tag[0], 'message')}`;
      if (!output.includes(name)) lines.push(line.replaceAll(/\s+/g, ' '));
    }
  }
  return lines;
}

function readAttribute(tag: string, name: string): string {
  const value = new RegExp(`\\s${name}="([^"]*)"`).exec(tag)?.[1] ?? '';
  return value.replaceAll(/&(#?\w+);/g, (_, entity: string) => ENTITIES[entity] ?? ' ');
}

/**
 * Returns the end of a comment or CDATA section that starts here, -1 if it never ends, undefined if none starts here.
 */
function findSectionEnd(xml: string, at: number): number | undefined {
  if (xml.startsWith('<![CDATA[', at)) return xml.indexOf(']]>', at);
  return xml.startsWith('<!--', at) ? xml.indexOf('-->', at) : undefined;
}
