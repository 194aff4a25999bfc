import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cleanMarkdown } from '../../../roles/text/markdown/untrusted.ts';
import { startGitea } from '../../support/gitea/server.ts';

const TAGS = 'title script style iframe noembed noframes noscript object template textarea head video svg math String';

test('Gitea / Markdown / what it hides after a tag is hidden from models too', async (t) => {
  const server = await startGitea();
  t.after(() => server.stop());
  const alice = await server.addAccount('alice');
  const hidden = new Set<string>();
  for (const tag of TAGS.split(' ')) {
    const text = `The <${tag}> nearWord.\n\nfarWord`;
    const html = await alice.request<string>('POST /markdown', { Mode: 'comment', Text: text });
    const { value } = cleanMarkdown(text, 'git.example.com/acme/app');
    for (const word of ['nearWord', 'farWord'].filter((each) => !html.includes(each))) {
      hidden.add(tag);
      assert.ok(!value.includes(word), `${word} after <${tag}> is not in ${html}`);
    }
  }
  // GitHub shows it, which is why the forges are told apart.
  assert.ok(hidden.has('title'), [...hidden].join());
});
