import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Launcher } from '../../daemon/commands/dev/child.ts';
import { waitFor } from '../../test/support/wait-for.ts';
import { ThreadCpu, totalOf } from '../thread-cpu.ts';
import type { Cost } from './probe.ts';

/** Longer than the wait of a publisher for other reviewers. */
const QUIET_MS = 600;
const QUIET_MICROS = 30_000;

/** Measures the processes that its launcher starts. Only on Linux. */
export class Meter {
  readonly launcher: Launcher;
  readonly #file: string;

  constructor(dir: string, { command, args }: Launcher) {
    const probe = join(dir, 'probe.mjs');
    mkdirSync(dir);
    // Otherwise each measured process would load a compiler.
    writeFileSync(probe, stripTypeScriptTypes(readFileSync(join(import.meta.dirname, 'probe.ts'), 'utf8')));
    this.launcher = { command, args: ['--import', probe, ...args] };
    this.#file = join(dir, 'costs');
    writeFileSync(this.#file, '');
  }

  /** Returns the cost of the commands that `work` runs, and of these nodes. */
  async measure(work: () => Promise<unknown>, nodes: readonly number[]): Promise<Cost> {
    await this.#askNodes(nodes);
    const start = this.#read().length;
    await work();
    await this.#askNodes(nodes);
    const costs = this.#read().slice(start);
    return {
      cpuMs: costs.reduce((sum, { cpuMs }) => sum + cpuMs, 0),
      turnMs: Math.max(...costs.map(({ turnMs }) => turnMs)),
      peakMib: Math.max(...costs.map(({ peakMib }) => peakMib)),
    };
  }

  /** Waits until the nodes are quiet, because background work is part of the cost. */
  async #askNodes(pids: readonly number[]): Promise<void> {
    if (pids.length === 0) return;
    for (let micros = Number.POSITIVE_INFINITY; micros > QUIET_MICROS;) {
      const cpu = new ThreadCpu({ nodes: pids });
      await cpu.during(() => delay(QUIET_MS));
      micros = totalOf(cpu.microsPer(1));
    }
    const count = this.#read().length;
    for (const pid of pids) process.kill(pid, 'SIGUSR2');
    await waitFor('the reports of the nodes', () => this.#read().length === count + pids.length, 120_000);
  }

  #read(): readonly Cost[] {
    const lines = readFileSync(this.#file, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line));
  }
}
