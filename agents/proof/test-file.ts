import type { Syntax } from '#roles/ports/code/syntax.ts';
import { fileNameOf } from '../repository/testing/facts.ts';
import type { Checkout } from './checkout.ts';
import { isProductFile, isTestFile } from './file-roles.ts';
import type { ProposedTest } from './form.ts';

export const MAX_TEST_BYTES = 6_000;

/** Safe as an argument of a shell command. */
const PLAIN_PATH = /^\w[\w@+.-]*(?:\/[\w@][\w@+.-]*)*$/;
const RUST_TEST_MODULE = /^\s*#\[cfg\(test\)\]\s*mod \w+\s*\{(.*)\}\s*$/s;
/** The tokens of Rust that can hide a brace or a quote, words, and the delimiters that are left. */
const RUST_TOKEN =
  /\/\/[^\n]*|(?:[bc]?r(#*)".*?"\1|"(?:\\.|[^"\\])*"|'(?:\\.[^']*|[^'\\])')\p{XIDC}*|'?\p{XIDC}+|\/\*|["{}]/gsu;
/** Ways to set the exit code or the report in place of the runner. */
const BYPASS =
  /\b(?:process\.(?:exit|abort)|os\._exit|os\.Exit|(?:sys|pytest|System)\.exit|process::(?:exit|abort))\s*\(|\bprocess\.exitCode\s*=[^=]|\bfunc TestMain\b|\bTEST-\S*\.xml/;
const FILE_READ = /\b(?:read_?File|read_(?:text|bytes|to_string)|readString|include_(?:str|bytes)|open\()|\?raw\b/i;
const SOURCE_READ = /\bgetsource(?:lines)?\(/;

/** Returns the text of the test's file. The test is appended, so it cannot change what the file already has. */
export function placeTest(current: string | undefined, { path, code }: ProposedTest): string {
  const text = `${code.replace(/^\n+/, '').trimEnd()}\n`;
  if (current === undefined || current === '') return text;
  const blankLines = path.endsWith('.py') ? '\n\n' : '\n';
  const addition = `${current.endsWith('\n') ? '' : '\n'}${blankLines}${text}`;
  return current + (current.includes('\r\n') ? addition.replaceAll(/\r?\n/g, '\r\n') : addition);
}

/** Returns why a test is rejected without running it, as a clause. */
export async function findTestProblem(
  test: ProposedTest,
  subject: string,
  checkout: Pick<Checkout, 'isReadable' | 'read'>,
  syntax: Syntax,
): Promise<string | undefined> {
  const { path, name, code } = test;
  if (!isPlainPath(path)) return 'its path must be relative, and may contain only letters, digits and @+._-/';
  if (!checkout.isReadable(path)) return 'its path is excluded by the settings of the repository';
  if (Buffer.byteLength(code) > MAX_TEST_BYTES) return `it exceeds the limit of ${MAX_TEST_BYTES} bytes`;
  if (name.trim() === '' || !code.includes(name)) return 'its name does not occur in its code';
  if (BYPASS.test(code)) return 'it ends the process or writes a report, which only the test runner may do';
  if (SOURCE_READ.test(code) || code.split('\n').some((line) => readsFile(line, subject)))
    return 'it reads the source text instead of running the code';
  if (isTestFile(path)) return undefined;
  if (!path.endsWith('.rs') || !isProductFile(path) || (await checkout.read(path)) === undefined)
    return 'its path is not that of a test file';
  return (await isRustTestModule(test, syntax))
    ? undefined
    : 'a Rust source file may only get one `#[cfg(test)] mod NAME { … }`, and nothing else';
}

export function isPlainPath(path: string): boolean {
  return PLAIN_PATH.test(path);
}

function readsFile(line: string, path: string): boolean {
  return FILE_READ.test(line) && line.includes(fileNameOf(path)) && !/^\s*import \{/.test(line);
}

/** A body that parses alone cannot close the module early. If the grammar doubts it, its braces decide. */
async function isRustTestModule({ path, code }: ProposedTest, syntax: Syntax): Promise<boolean> {
  const body = RUST_TEST_MODULE.exec(code)?.[1];
  return body !== undefined && ((await syntax.problems(path, body))?.length === 0 || hasBalancedBraces(body));
}

/** False for code with a block comment, because those nest and a pattern cannot find their end. */
function hasBalancedBraces(code: string): boolean {
  let depth = 0;
  for (const [token] of code.matchAll(RUST_TOKEN)) {
    if (token === '{') depth += 1;
    if (token === '}') depth -= 1;
    if (depth < 0 || token === '/*' || token === '"') return false;
  }
  return depth === 0;
}
