import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OWNER } from '../fakes/general-node.ts';
import { MemoryDisk } from '../fakes/memory-disk.ts';
import { ScriptedModel } from '../fakes/scripted-model.ts';
import { changing, planning, whole } from './developer-script.ts';
import { BRANCH, begun, finished, offered, withRepository } from './developer-world.ts';

const writeTest = (name: string, body = '') => `import { test } from 'node:test';\ntest('${name}', () => {${body}});\n`;
const FILES = {
  'red.test.js': writeTest('rounds leap seconds', 'throw new Error()'),
  'package.json':
    '{"scripts":{"test":"node --test"},"type":"module","dependencies":{"left-pad":"file:left-pad.tgz"}}\n',
};

test('host / developer / failing tests are named, and a reply repeats only the results that changed', async () => {
  await withRepository(FILES, async ({ event, boot, reviewed, issues, pulls, git }) => {
    const model = new ScriptedModel(
      planning(),
      changing({ files: [whole('mean.js', '')] }),
      changing({ files: [whole('median.js', '')] }),
      changing({ tests: [whole('mode.test.js', writeTest('mode'))] }),
      changing({ files: [whole('mode.js', '')] }),
    );
    const node = await boot(new MemoryDisk(), 'work', undefined, model);
    await begun(event, node);
    await node.general.start();
    const commitFor = async (cause: typeof event) => {
      await node.general.offer(OWNER, offered(cause));
      await finished(node, cause);
      return { sha: git('rev-parse', BRANCH).slice(0, 7), reply: issues.ofAgents.at(-1)?.body ?? '' };
    };
    const first = await commitFor(event);
    assert.match(pulls[0]?.text ?? '', /Failing tests of `npm test`:\n\n- `rounds leap seconds`\n.*left-pad/s);
    assert.equal(git('log', '-1', '--format=%an', BRANCH), 'mindmesh developer');
    const sameSetup = `The notes on the test environment of commit \`${first.sha}\` still apply.`;

    const second = await commitFor(reviewed('Add a median.'));
    assert.ok(second.reply.includes(`\`${first.sha}\` (**1 ran: 0 passed, 1 failed**).\n\n${sameSetup}`), second.reply);
    assert.doesNotMatch(second.reply, /\| Tests|left-pad/);

    const third = await commitFor(reviewed('Add a test.'));
    assert.match(third.reply, /2 ran: 1 passed, 1 failed\*\* \|.*rounds leap seconds/s);
    assert.ok(third.reply.includes(sameSetup), third.reply);

    const fourth = await commitFor(reviewed('Add a mode.'));
    assert.ok(fourth.reply.includes(`the same as for commit \`${third.sha}\``), fourth.reply);
  });
});
