import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { Result } from '#protocols/work/result.ts';
import { NO_ORDERS } from '../../replica/queries/session-orders.ts';
import type { Job } from './job.ts';

/** Work for a client that waits on its connection. It is not recorded, and ends with the process. */
export class DirectJob implements Job {
  readonly general: string;
  readonly event: MeshEvent;
  readonly number = 0;
  readonly priority = 'normal';
  readonly actorPermission = undefined;
  readonly team = undefined;
  readonly promised = undefined;
  readonly parkedFor = undefined;
  readonly result: Promise<Result>;
  readonly #settle: PromiseWithResolvers<Result>;

  constructor(general: string, event: MeshEvent) {
    this.general = general;
    this.event = event;
    this.#settle = Promise.withResolvers<Result>();
    this.result = this.#settle.promise;
  }

  get subject() {
    return this.event.subject;
  }

  get repository() {
    return this.event.repository;
  }

  /** People cannot control it, because it is not in the log. */
  orders() {
    return NO_ORDERS;
  }

  parked(): void {
    this.#settle.reject(new MeshError('internal', { problem: 'a direct job cannot be parked' }));
  }

  async begin(): Promise<boolean> {
    return true;
  }

  async done(result: Result): Promise<void> {
    this.#settle.resolve(result);
  }

  async failed(error: MeshError): Promise<void> {
    this.#settle.reject(error);
  }

  async released(): Promise<void> {
    await this.aborted();
  }

  async aborted(): Promise<void> {
    this.#settle.reject(
      new MeshError(
        'overloaded',
        { reason: 'the node is shutting down' },
        { fix: 'Send the request again, to another node or after this node has restarted.' },
      ),
    );
  }
}
