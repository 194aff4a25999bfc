import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findEnvironmentFailure } from '../../../../../agents/repository/testing/environment-failures.ts';

const OUTPUTS: readonly (readonly [output: string, kind: string, named: string])[] = [
  ['[cause]: Error: getaddrinfo EAI_AGAIN api.example.com', 'network', 'api.example.com'],
  ['dial tcp: lookup db.test on [::1]:53: read udp [::1]:53: read: connection refused', 'network', 'db.test'],
  ['E   socket.gaierror: [Errno -3] Temporary failure in name resolution', 'network', 'a host'],
  ['java.net.UnknownHostException: db.test', 'network', 'db.test'],
  ['Error: connect ECONNREFUSED 127.0.0.1:5432', 'service', '127.0.0.1:5432'],
  ['dial tcp 127.0.0.1:6379: connect: connection refused', 'service', '127.0.0.1:6379'],
  ['E   ConnectionRefusedError: [Errno 111] Connection refused', 'service', '`tests`'],
  ['Os { code: 111, kind: ConnectionRefused, message: "Connection refused" }', 'service', '`tests`'],
  ['fatal: not a git repository (or any of the parent directories): .git', 'git', 'history'],
  [`SyntaxError: Unexpected token 'v', "version ht"... is not valid JSON`, 'lfs', 'git lfs pull'],
  ['/bin/sh: 1: protoc: not found', 'program', 'protoc'],
  ['Error: spawnSync ffmpeg ENOENT', 'program', 'ffmpeg'],
  ['exec: "docker": executable file not found in $PATH', 'program', 'docker'],
  ["Error: ENOENT: no such file or directory, open '.env'", 'file', '.env'],
  ["E   FileNotFoundError: [Errno 2] No such file or directory: 'a.csv'", 'file', 'a.csv'],
  ["Error: Cannot find module '../vendor/lib/index.js'", 'file', 'submodules'],
];

test('developer / environment failures / each runtime’s message is recognised, and its subject is named', () => {
  for (const [output, kind, named] of OUTPUTS) {
    const failure = findEnvironmentFailure(`✖ a test\n  ${output}\n`);
    assert.deepEqual([failure?.kind, failure?.text.includes(named)], [kind, true], output);
  }
});

test('developer / environment failures / titles, quoted source and known failures do not count', () => {
  const refused = 'Error: connect ECONNREFUSED 127.0.0.1:1';
  assert.equal(findEnvironmentFailure('✖ retries on ECONNREFUSED\n✖ reports a connection refused'), undefined);
  assert.equal(findEnvironmentFailure(`> 12 |   expect(message).toBe('${refused}')`), undefined);
  assert.equal(findEnvironmentFailure(`${refused}\n✖ new`, refused), undefined);
  assert.match(findEnvironmentFailure(`${refused}\n${refused}2`, refused)?.text ?? '', /:12 was refused/);
});
