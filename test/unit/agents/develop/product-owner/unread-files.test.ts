import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as gitea from '../../../../../daemon/adapters/forges/gitea/shapes.ts';
import * as github from '../../../../../daemon/adapters/forges/github/forge-shapes.ts';
import type { ForgeComment } from '../../../../../roles/ports/forge/forge.ts';
import { ScriptedModel } from '../../../../fakes/scripted-model.ts';
import { SplitWorld, works } from './split-world.ts';

const CLEAR = { value: { needs_clarification: false, questions: [], refined_description: 'Fix the login.' } };
const AT = '2026-01-02T03:04:05Z';
const COMMENT = { id: 1, user: { id: 7, login: 'ada', type: 'User' }, html_url: '', created_at: AT, updated_at: AT };

/** Returns the product owner's answer to an issue. */
async function answer(body: string, ...comments: ForgeComment[]): Promise<string> {
  const world = new SplitWorld({ body });
  world.comments.push(...comments);
  await works(await world.boot({ model: new ScriptedModel(CLEAR) }), world.opened());
  return world.ofAgents[0]?.body ?? assert.fail();
}

test('product owner / unread files / images are named, with or without an alt text', async () => {
  const text = await answer('It fails: ![image](https://a.test/1.png) <img src="https://a.test/2.png">');
  assert.match(text, /Not read: 2 images\./);
  assert.doesNotMatch(text, /alt text/);
});

test('product owner / unread files / an issue with only text and code gets no note', async () => {
  assert.doesNotMatch(await answer('It fails in `show(files[image])`, and for `![a](b.png)`.'), /Not read/);
});

test('product owner / unread files / on Gitea, a pasted image is not also an attachment', async () => {
  const assets = [
    { name: 'login.png', uuid: 'aaaa-1' },
    { name: 'server.log', uuid: 'bbbb-2' },
  ];
  const comment = gitea.toComment(gitea.CommentSchema.parse({ ...COMMENT, body: '![](/attachments/aaaa-1)', assets }));
  assert.match(await answer('It fails.', { ...comment, association: 'NONE' }), /Not read: 1 image and 1 attachment\./);
});

test('product owner / unread files / on GitHub, a file and a video are attachments', async () => {
  const site = 'https://github.com/user-attachments';
  const body = `[server.log](${site}/files/12/server.log)\n\n${site}/assets/aaaa-1\n\n![](${site}/assets/bbbb-2)`;
  const comment = github.CommentSchema.parse({ ...COMMENT, body });
  assert.match(await answer('It fails.', comment), /Not read: 1 image and 2 attachments\./);
});
