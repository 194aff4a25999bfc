import { openStore } from '../../daemon/adapters/store/level.ts';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { findSocket } from '../../daemon/commands/cli/client/socket.ts';
import { SERVICE } from '../../daemon/commands/cli/terminal.ts';
import { asMeshError } from '../../protocols/errors.ts';
import { silentLogger } from '../fakes/runtime-lite.ts';
import { NOBODY } from './powerless.ts';

/** All modules are loaded by now; `nobody` might be unable to read this checkout. */
if (process.getuid?.() === 0) {
  process.setgroups?.([]);
  process.setgid?.(NOBODY);
  process.setuid?.(NOBODY);
}

const [deed, path = ''] = process.argv.slice(2);
try {
  if (deed === 'status') await new OperatorClient(path).status();
  if (deed === 'open-store') await (await openStore({ dir: path }, { runtime: { log: silentLogger } })).close();
  if (deed === 'find-service') {
    await findSocket(
      {},
      { env: { XDG_RUNTIME_DIR: '/nowhere' }, cwd: '/nowhere', service: { ...SERVICE, config: path } },
    );
  }
  process.stdout.write('{}');
} catch (error) {
  const { code, message } = asMeshError(error);
  process.stdout.write(JSON.stringify({ code, message }));
}
