import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isForDeveloper } from '../../../../../agents/repository/issues/pull-feedback.ts';

const COMMENTS: readonly (readonly [body: string, isFor: boolean])[] = [
  ['Please rename it.', true],
  ['ok, do it', true],
  ['Looks good?', true],
  ['@my-mesh', true],
  ['@My-Mesh add a test', true],
  ['@bob agrees, so @my-mesh: add a test', true],
  ['> @bob wrote this\n\nDo that.', true],
  ['/src/sum.js has the same fault', true],
  ['/mindmesh steer add a test', true],
  ['/mindmesh review\n/mindmesh steer add a test', true],
  ['/mindmesh fix', true],
  ['Thanks a lot, @my-mesh!', false],
  ['LGTM', false],
  ['👍', false],
  ['> Please rename it.', false],
  ['@bob what do you think?', false],
  ['@my-mesh-2 add a test', false],
  ['/retest', false],
  ['/mindmesh review', false],
  ['/mindmesh stear add a test', false],
  ['/mindmesh ask why?\n/mindmesh steer add a test', false],
];
for (const [body, isFor] of COMMENTS) {
  test(`policy / pull feedback / ${JSON.stringify(body)} is ${isFor ? '' : 'not '}for the developer`, () => {
    assert.equal(isForDeveloper(body, 'my-mesh[bot]'), isFor);
  });
}
