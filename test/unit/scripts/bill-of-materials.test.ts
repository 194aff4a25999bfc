import assert from 'node:assert/strict';
import { test } from 'node:test';
import { billOfMaterials } from '../../../scripts/build/bundle/bill-of-materials.ts';

test('bill of materials / Node has the identifiers that scanners match', () => {
  const [{ type, purl, cpe }] = JSON.parse(billOfMaterials([])).components;
  assert.equal(type, 'application');
  assert.equal(purl, `pkg:generic/node@${process.versions.node}`);
  assert.equal(cpe, `cpe:2.3:a:nodejs:node.js:${process.versions.node}:*:*:*:*:*:*:*`);
});
