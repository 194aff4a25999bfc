import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { writeDebianPackage } from '../../scripts/build/packages/debian.ts';
import { platformOf } from '../../scripts/build/packages/platforms.ts';
import { scriptOf } from './manual-script.ts';
import { needTool } from './need.ts';
import { onSystemdMachine } from './systemd-machine.ts';

const ROOT = resolve(import.meta.dirname, '../..');

/** Waits until the node answers, as a person would look again. */
const READY = `ready() { for try in $(seq 100); do mindmesh status > /dev/null 2>&1 && return; sleep 0.1; done; return 1; }
`;

/** A certificate of Caddy's own, because nobody from the Internet can see this machine. */
const LOCAL = `sed -i '1i {\\nlocal_certs\\n}' /etc/caddy/Caddyfile
echo 127.0.0.1 hooks.example.com >> /etc/hosts
`;

/** The machine has no network, so Caddy plays as much of GitHub as `init` asks with a token. */
const INIT = `cat > forge <<'END'
{
admin off
}
http://127.0.0.1:8999 {
bind 127.0.0.1
header content-type application/json
header x-oauth-scopes repo
respond /api/v3/repos/acme/app/hooks []
respond \`{"login": "mesh", "full_name": "acme/app", "private": true, "permissions": {"push": true}}\`
}
END
caddy start --adapter caddyfile --config forge > /dev/null 2>&1
echo token-of-mesh | mindmesh init http://127.0.0.1:8999/acme/app --forge github --token-file - --provider none`;

const WEBHOOK = `
export NODE_EXTRA_CA_CERTS=/var/lib/caddy/.local/share/caddy/pki/authorities/local/root.crt
for try in $(seq 100); do [ -e $NODE_EXTRA_CA_CERTS ] && break; sleep 0.1; done
mindmesh emit --event pull_request --url https://hooks.example.com/webhook/github \\
  --secret-file /etc/mindmesh/github-webhook-secret /usr/lib/mindmesh/templates/samples/pull-request-opened.json
`;

/** Without an address, in a folder without a configuration: it goes to the service, like other commands. */
const AGAIN = 'mindmesh emit --event pull_request /usr/lib/mindmesh/templates/samples/pull-request-opened.json\n';

test('host / running / every command of the page works on a server, in its order', { timeout: 560_000 }, async () => {
  needTool('caddy');
  const dir = mkdtempSync(join(tmpdir(), 'mm-running-'));
  try {
    const versions = ['0.7.0', '0.8.0'];
    const files: Record<string, string> = {};
    for (const version of versions) {
      const name = `mindmesh_${version}_amd64.deb`;
      await writeDebianPackage(join(dir, name), version, platformOf('linux-x64'), 'none');
      files[`/root/${name}`] = join(dir, name);
    }
    const { script, commands } = scriptOf(readFileSync(join(ROOT, 'docs/running.md'), 'utf8'));
    assert.ok(commands.length > 15);
    const typed = script
      .replaceAll(/^systemctl .*(start|--now) mindmesh$/gm, (line) =>
        line.includes('disable') ? line : `${line}\nready`,
      )
      .replaceAll(/^apt install /gm, 'apt install --yes --no-install-recommends ')
      .replace('mindmesh init acme/app', INIT)
      .replace('mindmesh config validate', `stat -c '%U %a %n' /etc/mindmesh/*\n$&`)
      .replace('systemctl restart caddy', `${LOCAL}systemctl restart caddy${WEBHOOK}`);
    const printed = onSystemdMachine(
      dir,
      `export HOME=/root\ntrap 'journalctl --no-pager -n 20' ERR\n${READY}${typed}\nready\n${AGAIN}mindmesh events -o name\necho done`,
      {
        files,
        removed: ['/usr/bin/node', '/usr/local/bin/node'],
      },
    );
    assert.match(printed, /^202 accepted: (github:\S+)$/m, printed);
    assert.match(printed, /^mindmesh 600 \S+github-token\nmindmesh 600 \S+webhook-secret\nroot 644 \S+yaml$/m);
    assert.match(printed, /^200 duplicate/m);
    const [, id = ''] = /^202 accepted: (github:\S+)$/m.exec(printed) ?? [];
    assert.ok(printed.endsWith(`${id}\ndone\n`), `it ends at command ${printed.split('\n== ').at(-1)}`);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
