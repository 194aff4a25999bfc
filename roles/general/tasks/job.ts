import type { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { Permission } from '#protocols/repositories/permission.ts';
import type { Result } from '#protocols/work/result.ts';
import type { SessionOrders } from '../../replica/queries/session-orders.ts';
import type { Session } from '../workflow/session.ts';
import type { AwaitedChildren, WaitKind } from '../workflow/waits.ts';
import type { TaskContext } from '../workflow/workflow.ts';
import type { QueueItem } from './queue.ts';

/** Work to execute, from the inbox or from `POST /process`. */
export interface Job extends QueueItem {
  readonly event: MeshEvent;
  readonly actorPermission?: Permission;
  readonly team?: TaskContext['team'];
  /** Set once the job has begun; absent for work that ends with the process. */
  readonly promised?: { readonly task: TaskContext['assignment']; readonly session: Session };
  /** Operators' orders for this job. */
  orders(): SessionOrders;
  /** Set while the job is parked. It blocks no other. */
  readonly parkedFor: WaitKind | undefined;
  parked(by: WaitKind, awaited?: AwaitedChildren): void;
  /** Called right before the work. False: no execution is needed any more. */
  begin(): Promise<boolean>;
  done(result: Result): Promise<void>;
  /** @param retryAt wall clock before which this node does not retry */
  failed(error: MeshError, retryAt?: number): Promise<void>;
  /** The node shuts down before the job began. Never rejects. */
  released(): Promise<void>;
  /** The node shuts down before the job ended. Never rejects. */
  aborted(): Promise<void>;
}
