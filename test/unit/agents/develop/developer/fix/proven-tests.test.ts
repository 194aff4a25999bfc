import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addProvenTests } from '../../../../../../agents/develop/developer/fix/proven-tests.ts';
import type { AssignedTask } from '../../../../../../agents/develop/developer/publish.ts';
import { formatRemark } from '../../../../../../agents/develop/developer/pull/prompt.ts';
import { maskSecrets } from '../../../../../../roles/text/secrets/redact.ts';
import { MemoryForge } from '../../../../../fakes/memory-forge.ts';

const CREATING = '--- /dev/null\n+++ b/a.test.js\n@@ -0,0 +1 @@\n+one(<T>a);\n';
const appending = (line: string) => `--- a/a.test.js\n+++ b/a.test.js\n@@ -1 +1,2 @@\n old();\n+${line}\n`;

const CASES: readonly (readonly [id: string, patches: string[], current: string | undefined, added?: string])[] = [
  ['a new file', [CREATING], undefined, 'one(<T>a);\n'],
  ['two additions to a changed file', [appending('a();'), appending('b();')], 'new();', 'new();\na();\nb();\n'],
  ['a new file that exists by now', [CREATING], 'other();\n'],
  ['an addition to a deleted file', [appending('a();')], undefined],
  ['an addition that was committed', [appending('a();')], 'old();\na();\n'],
];

for (const [id, patches, current, added] of CASES) {
  test(`developer / fix / adds the test of a proof, or shows the agent its patch: ${id}`, async () => {
    const forge = new MemoryForge({ files: current === undefined ? {} : { 'a.test.js': current } });
    const pull = await forge.pullRequest({ repository: 'acme/app', number: 7 });
    const tests = patches.map((patch) => ({ title: 'A bug', patch, command: 'npm test', directory: '', output: '' }));
    const work = { signal: new AbortController().signal } as AssignedTask;
    const { changes, remarks } = await addProvenTests(tests, pull, work, { forge, redact: maskSecrets });
    assert.equal(changes[0]?.tests[0]?.code, added);
    const prompt = remarks.map((remark) => formatRemark(remark, 'acme/app')).join('\n');
    assert.equal(prompt.includes(patches[0] ?? ''), added === undefined);
  });
}
