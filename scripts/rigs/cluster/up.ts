import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { runProgram } from '../../shared/run-program.ts';
import { withLock } from '../../shared/with-lock.ts';
import { issueCertificates } from './certificates.ts';
import { type Cluster, NODE } from './cluster.ts';
import type { Component } from './components.ts';
import { takeDown } from './down.ts';
import { kubectl, loadCommandOf } from './inside.ts';
import { loadImage } from './load-image.ts';
import { nodeSettings } from './node-settings.ts';
import { readLogTail } from './processes.ts';
import { startComponent } from './start-component.ts';
import { isUp, markReady } from './status.ts';
import type { Toolbox } from './toolbox.ts';

/** Timeout per step, on a machine that may be busy. */
const STEP_TIMEOUT_MS = 180_000;

/**
 * Starts the cluster unless it runs. Removes the remains of a killed one first.
 * @returns whether it was started
 */
export async function bringUp(cluster: Cluster, toolbox: Toolbox, signal: AbortSignal): Promise<boolean> {
  return await withLock(cluster.name, async () => {
    if (isUp(cluster)) return false;
    await takeDown(cluster);
    try {
      await new Startup(cluster, toolbox, signal).run();
    } catch (error) {
      if (signal.aborted) await takeDown(cluster);
      throw error;
    }
    markReady(cluster);
    return true;
  });
}

class Startup {
  readonly #cluster: Cluster;
  readonly #toolbox: Toolbox;
  readonly #signal: AbortSignal;
  readonly #started = new Map<Component, ChildProcess>();

  constructor(cluster: Cluster, toolbox: Toolbox, signal: AbortSignal) {
    this.#cluster = cluster;
    this.#toolbox = toolbox;
    this.#signal = signal;
  }

  /** Returns when the node accepts pods and the DNS answers. */
  async run(): Promise<void> {
    writeFiles(this.#cluster, this.#toolbox);
    makeNetwork(this.#cluster);
    this.#start('containerd', 'etcd', 'kube-apiserver');
    await this.#until('the API server', () => this.#kubectl('get', '--raw=/readyz'));
    this.#start('kube-controller-manager', 'kube-scheduler', 'kube-proxy', 'policies', 'volumes');
    await this.#until('containerd', () => existsSync(this.#cluster.runtime));
    for (const archive of this.#toolbox.images) loadImage(loadCommandOf(this.#cluster, this.#toolbox), archive);
    this.#start('kubelet');
    await this.#until('kube-system', () => this.#kubectl('get', 'namespace', 'kube-system'));
    this.#kubectl('apply', '--filename', join(import.meta.dirname, 'system.yaml'));
    await this.#until('the node', () => this.#kubectl('wait', '--for=condition=Ready', `node/${NODE}`, '--timeout=1s'));
    const dns = ['deployment/coredns', '--namespace=kube-system', '--timeout=1s'];
    await this.#until('the DNS', () => this.#kubectl('rollout', 'status', ...dns));
  }

  #start(...names: Component[]): void {
    for (const name of names) this.#started.set(name, startComponent(this.#cluster, this.#toolbox, name));
  }

  #kubectl(...args: string[]): string {
    return kubectl(this.#cluster, this.#toolbox, args);
  }

  /** @param probe succeeds once it returns a truthy value without throwing */
  async #until(what: string, probe: () => unknown): Promise<void> {
    const end = Date.now() + STEP_TIMEOUT_MS;
    let cause: unknown;
    while (Date.now() < end) {
      try {
        if (probe()) return;
      } catch (error) {
        cause = error;
      }
      await delay(200, undefined, { signal: this.#signal });
      this.#throwIfAnyExited();
    }
    throw new Error(`${what} was not ready within ${STEP_TIMEOUT_MS / 1000} s: see ${this.#cluster.dir}/log`, {
      cause,
    });
  }

  #throwIfAnyExited(): void {
    for (const [name, { exitCode, signalCode }] of this.#started) {
      if (exitCode === null && signalCode === null) continue;
      throw new Error(`${name} exited with ${exitCode ?? signalCode}:\n${readLogTail(this.#cluster, name)}`);
    }
  }
}

function writeFiles(cluster: Cluster, { packages }: Toolbox): void {
  issueCertificates(cluster);
  for (const [path, text] of Object.entries(nodeSettings(cluster, packages))) {
    mkdirSync(dirname(join(cluster.dir, path)), { recursive: true });
    writeFileSync(join(cluster.dir, path), text);
  }
}

/** The default route lets traffic for Services leave the node, where its address is replaced by that of a pod. */
function makeNetwork({ name, nodeAddress }: Cluster): void {
  runProgram('ip', ['netns', 'add', name]);
  const ip = (...args: string[]) => runProgram('ip', ['-netns', name, ...args]);
  ip('link', 'set', 'lo', 'up');
  ip('link', 'add', 'node', 'type', 'bridge');
  ip('address', 'add', `${nodeAddress}/24`, 'dev', 'node');
  ip('link', 'set', 'node', 'up');
  ip('route', 'add', 'default', 'dev', 'node');
}
