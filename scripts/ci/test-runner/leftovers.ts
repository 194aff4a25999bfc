import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

interface RunningProcess {
  readonly pid: number;
  readonly parent: number;
  readonly environment: string;
}

/**
 * Kills the processes that have inherited an environment variable, and their descendants. A process group would miss
 * daemons, which lead their own.
 */
export function killMarked(variable: string): void {
  const all = process.platform === 'linux' ? listFromProc() : listFromPs();
  const marked = new Set(all.filter(({ environment }) => environment.includes(`${variable}=`)).map(({ pid }) => pid));
  // The iteration also visits what is added during it.
  for (const each of marked) {
    for (const { pid, parent } of all) if (parent === each) marked.add(pid);
    try {
      process.kill(each, 'SIGKILL');
    } catch {
      // It has ended meanwhile.
    }
  }
}

function listFromProc(): RunningProcess[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const parent = Number(/^PPid:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
        return [{ pid: Number(pid), parent, environment: readFileSync(`/proc/${pid}/environ`, 'latin1') }];
      } catch {
        // It has ended, or belongs to another user.
        return [];
      }
    });
}

/** On macOS, `-E` appends the environment to the command. */
function listFromPs(): RunningProcess[] {
  const columns = ['pid=', 'ppid=', 'command='].flatMap((column) => ['-o', column]);
  const listing = execFileSync('ps', ['-x', '-E', '-ww', ...columns], { encoding: 'latin1', maxBuffer: 2 ** 28 });
  return [...listing.matchAll(/^ *(\d+) +(\d+) (.*)$/gm)].map(([, pid, parent, environment = '']) => ({
    pid: Number(pid),
    parent: Number(parent),
    environment,
  }));
}
