import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addNodes, billOfMaterials } from '../../../scripts/build/bundle/bill-of-materials.ts';

test('bill of materials / Node has the identifiers that scanners match', () => {
  const [{ type, purl, cpe }] = JSON.parse(addNodes(billOfMaterials([]), ['26.1.2'])).components;
  assert.equal(type, 'application');
  assert.equal(purl, 'pkg:generic/node@26.1.2');
  assert.equal(cpe, 'cpe:2.3:a:nodejs:node.js:26.1.2:*:*:*:*:*:*:*');
});
