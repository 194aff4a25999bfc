import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '#protocols/errors.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import type { LoadedConfig, LoadedSettings } from '../config/load.ts';
import type { LifecycleStep } from '../lifecycle.ts';

const KEY = 'ingest.poll.repositories';
const CHECK_INTERVAL_MS = 5_000;

interface PollListParts {
  readonly runtime: Pick<Runtime, 'after' | 'log'>;
  apply(repositories: readonly string[]): Promise<void>;
}

/** Applies changes of `ingest.poll.repositories` in the configuration file. All other keys need a restart. */
export class PollListWatch implements LifecycleStep {
  readonly name = 'poll list';
  /** The configuration loaded at startup, whose `settings` and `sources` reflect the current list. */
  readonly loaded: LoadedConfig;
  readonly #parts: PollListParts;
  #current: LoadedSettings;
  #check: Promise<void> = Promise.resolve();
  #cancel: (() => void) | undefined;
  #problem: string | undefined;

  constructor(loaded: LoadedConfig, parts: PollListParts) {
    this.#current = loaded;
    this.#parts = parts;
    const getCurrent = () => this.#current;
    this.loaded = {
      ...loaded,
      get settings() {
        return getCurrent().settings;
      },
      get sources() {
        return getCurrent().sources;
      },
    };
  }

  start(): void {
    const check = async () => {
      await this.#reload().catch((error: unknown) => this.#warn(errorMessage(error)));
      if (this.#cancel !== undefined) this.start();
    };
    this.#cancel = this.#parts.runtime.after(CHECK_INTERVAL_MS, () => (this.#check = check()), 'poll');
  }

  async stop(): Promise<void> {
    this.#cancel?.();
    this.#cancel = undefined;
    await this.#check;
  }

  async #reload(): Promise<void> {
    const next = await this.loaded.reloadSettings?.();
    if (next === undefined) return;
    this.#problem = undefined;
    const { settings, sources } = this.#current;
    const { repositories } = next.settings.ingest.poll;
    if (isDeepStrictEqual(repositories, settings.ingest.poll.repositories)) return;
    // Forge clients cannot change their URL or credential at runtime.
    if (!isDeepStrictEqual([next.settings.github, next.settings.gitea], [settings.github, settings.gitea]))
      return this.#warn('the github or gitea section also changed; restart the node');
    await this.#parts.apply(repositories);
    this.#current = {
      settings: { ...settings, ingest: { ...settings.ingest, poll: { ...settings.ingest.poll, repositories } } },
      sources: new Map(sources).set(KEY, next.sources.get(KEY) ?? { from: 'default' }),
    };
    this.#parts.runtime.log.info({ repositories }, 'the polled repositories have changed');
  }

  #warn(problem: string): void {
    if (problem !== this.#problem)
      this.#parts.runtime.log.warn({ problem }, `${KEY} was not reloaded; still polling the previous repositories`);
    this.#problem = problem;
  }
}
