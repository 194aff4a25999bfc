import type { Connection } from '@libp2p/interface';
import { BoundedMap } from '#lib/bounded-map.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { LIMITS } from './limits.ts';

export interface PendingHandshakesParts {
  readonly runtime: Pick<Runtime, 'after'>;
  /** Called before a connection is closed because its caller took too long. */
  readonly tooSlow: (connection: Connection) => void;
}

/** Connections whose caller has not been admitted yet, limited in time and number. */
export class PendingHandshakes {
  readonly #parts: PendingHandshakesParts;
  readonly #cancelTimers = new BoundedMap<Connection, () => void>(LIMITS.strangers, (cancelTimer, oldest) => {
    cancelTimer();
    oldest.abort(new Error('too many callers'));
  });

  constructor(parts: PendingHandshakesParts) {
    this.#parts = parts;
  }

  opened(connection: Connection): void {
    const drop = () => {
      this.#parts.tooSlow(connection);
      this.#cancelTimers.delete(connection);
      connection.abort(new Error('no valid hello in time'));
    };
    this.#cancelTimers.set(connection, this.#parts.runtime.after(LIMITS.helloMs, drop));
  }

  /** Must be called once the caller is admitted or the connection has closed. */
  forget(connection: Connection): void {
    this.#cancelTimers.get(connection)?.();
    this.#cancelTimers.delete(connection);
  }
}
