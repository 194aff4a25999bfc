import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseReference } from '../../../scripts/build/images/push-image.ts';

test('push-image / the port of a registry is not taken for the tag', () => {
  for (const registry of ['registry.example.org', 'registry:5000', 'localhost', '[::1]:5000']) {
    assert.deepEqual(parseReference(`${registry}/a-team/mesh:v1.0-RC`), {
      registry,
      repository: 'a-team/mesh',
      tag: 'v1.0-RC',
    });
  }
});

test('push-image / a name that would go to Docker Hub by default is refused', () => {
  for (const text of ['mindmesh:0.1.0', 'team/mindmesh:0.1.0']) assert.equal(parseReference(text), undefined, text);
});

test('push-image / a missing tag, a digest, a scheme and capitals are refused', () => {
  for (const text of ['', 'r.test:5000/mesh', 'r.test/mesh@sha256:ab', 'https://r.test/mesh:1', 'r.test/Mesh:1']) {
    assert.equal(parseReference(text), undefined, text);
  }
});
