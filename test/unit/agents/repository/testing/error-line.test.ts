import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { formatFeedback } from '../../../../../agents/develop/developer/test-run.ts';
import { findErrorLine } from '../../../../../agents/repository/testing/error-line.ts';
import { evaluateTestRun } from '../../../../../agents/repository/testing/report.ts';

const NPM_TRAILER = 'npm error Lifecycle script `test` failed with error:\nnpm error code 1\nnpm error path /work/web';

/** The part between « and » is expected. */
const OUTPUTS: Readonly<Record<string, string>> = {
  Ruby: `/usr/lib/ruby/3.1.0/bundler/definition.rb:507:in \`materialize': «Could not find rake-13.0.6 in locally installed gems (Bundler::GemNotFound)»\n\tfrom /usr/lib/ruby/3.1.0/bundler/setup.rb:20:in \`<top (required)>'`,
  Bundler: '«bundler: command not found: rspec»\nInstall missing gem executables with `bundle install`',
  Node: `/work/a.js:1\nthrow new Error('no port');\n^\n\n«Error: no port»\n    at run (/work/a.js:1:7)\n\nNode.js v22.1.0\n${NPM_TRAILER}`,
  'Node, with a code': '«TypeError [ERR_UNKNOWN_FILE_EXTENSION]: Unknown file extension ".ts"»\n    at load (x:1:1)\n}',
  npm: '> web@1.0.0 test\n«npm error Missing script: "build"»\nnpm error To see a list of scripts, run:\nnpm error   npm run',
  TypeScript: `«src/a.ts(3,7): error TS2322: Type 'string' is not assignable to type 'number'.»\nsrc/b.ts(1,1): error TS2304: Cannot find name 'x'.\n${NPM_TRAILER}`,
  Python: `KeyError: 'PORT'\n\nDuring handling of the above exception, another exception occurred:\n\nTraceback (most recent call last):\n  File "a.py", line 4, in <module>\n«RuntimeError: set PORT»\nmake: *** [Makefile:2: test] Error 1`,
  Go: '# x.org/a\n«./a.go:5:2: declared and not used: n»\n./a.go:9:1: missing return\nFAIL\tx.org/a [build failed]\nFAIL',
  'Go, a panic':
    '«panic: runtime error: index out of range [1] with length 0»\n\ngoroutine 1 [running]:\nexit status 2',
  Rust: '«error[E0425]: cannot find value `n` in this scope»\n --> src/lib.rs:2:5\nerror: could not compile `a` (lib) due to 1 previous error',
  Maven: `[ERROR] COMPILATION ERROR : \n«[ERROR] /work/src/A.java:[3,9] ';' expected»\n[INFO] BUILD FAILURE\n[ERROR] Failed to execute goal compile on project a: Compilation failure\n[ERROR] [Help 1] http://cwiki.apache.org/confluence/display/MAVEN/MojoFailureException`,
  Gradle: `FAILURE: Build failed with an exception.\n\n* What went wrong:\n«Task 'test' is ambiguous in root project 'a'.»\n\n* Try:\n> Run with --stacktrace option to get the stack trace.\n\nBUILD FAILED in 1s`,
  Kotlin: `«e: file:///work/A.kt:3:5 Unresolved reference: n»\n\n* What went wrong:\nExecution failed for task ':compileKotlin'.`,
  Java: 'Exception in thread "main" java.lang.RuntimeException: start\n\tat A.main(A.java:3)\n«Caused by: java.io.IOException: no port»\n\t... 1 more',
  Elixir:
    '«** (Mix) Unknown dependency plug for environment test»\n    (mix 1.14.0) lib/mix/cli.ex:84: Mix.CLI.run_task/2',
  PHP: '«PHP Parse error:  syntax error, unexpected token "}" in /work/A.php on line 7»\nStack trace:\n#0 {main}',
  '.NET': '«/work/A.cs(3,5): error CS1002: ; expected [/work/a.csproj]»\n\nBuild FAILED.\n    1 Error(s)',
  C: `«a.c:3:5: error: expected ';' before '}' token»\n    3 | }\nmake: *** [Makefile:2: test] Error 1`,
  'an unknown tool': `starting\n«the database is down»\n    at connect (db.js:1:1)\n${NPM_TRAILER}`,
  'only a trailer': '«make: *** [Makefile:2: test] Error 1»\n',
};

suite('developer / error line', () => {
  for (const [tool, marked] of Object.entries(OUTPUTS)) {
    test(tool, () => assert.equal(findErrorLine(marked.replaceAll(/[«»]/g, '')), /«(.*)»/.exec(marked)?.[1]));
  }

  test('RSpec names the exception in a line of its own', () => {
    const output = 'Failure/Error: require "a"\n\nLoadError:\n  cannot load such file -- a\n# ./spec/a_spec.rb:1';
    assert.equal(findErrorLine(output), 'LoadError: cannot load such file -- a');
    const other = "Failure/Error: require 'bundler/setup'\n\nBundler::GemNotFound:\n  Could not find gem 'a'";
    assert.equal(findErrorLine(other), "Bundler::GemNotFound: Could not find gem 'a'");
  });

  test('the model gets the error even if the end of the output does not reach back to it', () => {
    const output = `Error: no port\n${'    at run (/work/a.js:1:7)\n'.repeat(6_000)}`;
    const outcome = evaluateTestRun({ exitCode: 1, timedOut: false, output }, String);
    const run = { ...outcome, suite: { folder: '', argv: [], shown: '', because: '' }, why: '', lacking: [] };
    assert.match(formatFeedback({ problems: [], worse: [{ run, why: 'failed' }] }), /^failed\nError: no port\n/);
  });
});
