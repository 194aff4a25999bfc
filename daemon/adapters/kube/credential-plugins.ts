import { spawn } from 'node:child_process';
import type { KubeConfig } from './package.js';

/** The library never stops a plugin, so one that waits for a sign-in would keep a command from exiting. */
export function stopPluginsOn(signal: AbortSignal, config: KubeConfig): void {
  config.execAuth.execFn = (command, args = [], options) => {
    const plugin = spawn(command, args, { ...options, signal });
    // Its own children may hold the pipes open.
    plugin.once('error', () => {
      for (const pipe of [plugin.stdin, plugin.stdout, plugin.stderr]) pipe.destroy();
    });
    return plugin;
  };
}
