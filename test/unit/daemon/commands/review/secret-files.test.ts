import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isSecretFile } from '../../../../../daemon/commands/review/checkout/skipped-paths.ts';

test('review command / files that usually hold secrets are known by their names', () => {
  const paths = `.env .env.prod api/.ENV.Production.local .env_old prod.env .envrc .dev.vars id_ed25519 tls/server.key ca.pem
    .npmrc .netrc prod.tfvars terraform.tfstate.backup secrets.yaml config/secrets.prod.yml client_secret_12.json
    credentials.json kubeconfig service-account-ci.json .aws/credentials .ssh/config secrets/db-password`;
  assert.deepEqual(
    paths.split(/\s+/).filter((path) => !isSecretFile(path)),
    [],
  );
});

test('review command / code about secrets, and examples, are no such files', () => {
  const paths = `.env.example .env.prod.sample secrets.example.yaml src/env.ts .env.d.ts src/secrets.ts secrets/rotate.go
    credentials.py docs/secrets.md id_ed25519.pub keyboard.ts secretary.json environment.yml package.json`;
  assert.deepEqual(paths.split(/\s+/).filter(isSecretFile), []);
});
