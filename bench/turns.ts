import type { ByThread } from './thread-cpu.ts';

/** The processor time of a release that took turns with this checkout. */
export interface ReleaseTime {
  readonly release: string;
  /** Microseconds per event. */
  readonly threadMicros?: ByThread;
}

/** Lets each mesh handle all events, a few at a time, so that other load on the machine affects them equally. */
export async function takeTurns(
  meshes: readonly { measure(events: number): Promise<void> }[],
  { events, perTurn }: { readonly events: number; readonly perTurn: number },
): Promise<void> {
  for (let left = events; left > 0; left -= perTurn) {
    for (const mesh of meshes) await mesh.measure(Math.min(left, perTurn));
  }
}
