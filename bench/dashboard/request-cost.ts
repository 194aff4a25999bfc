import { median } from '../median.ts';
import type { BenchMesh } from '../nodes/bench-mesh.ts';
import { totalOf } from '../thread-cpu.ts';

/** Processor time of a request on a small and on a large node, in all their threads. */
export interface Cost {
  readonly smallMs: number;
  readonly largeMs: number;
  readonly ratio: number;
}

const MAX_RATIO = 3;
/** Few, because each may add an event to the small node. */
export const SAMPLES = 15;

/** Measures a small and a large node in turns, so that other work on the machine affects both alike. */
export async function compareInTurns<Node>(
  [small, large]: readonly [Node, Node],
  time: (node: Node) => Promise<number>,
): Promise<Cost> {
  const samples: (readonly [number, number])[] = [];
  while (samples.length < SAMPLES) samples.push([await time(small), await time(large)]);
  const [smallMs = 0, largeMs = 0] = [0, 1].map((side) => median(samples.map((pair) => pair[side] ?? 0)));
  return { smallMs, largeMs, ratio: Number((largeMs / smallMs).toFixed(2)) };
}

export function listExcesses(costs: Readonly<Record<string, Cost>>): string[] {
  return Object.entries(costs).flatMap(([name, { ratio }]) =>
    ratio <= MAX_RATIO ? [] : `${name} costs ${ratio} times as much on the large node; the limit is ${MAX_RATIO}`,
  );
}

/** Returns the milliseconds of processor time that the nodes take meanwhile. */
export async function measure(mesh: BenchMesh, work: () => Promise<unknown>): Promise<number> {
  const cpu = mesh.threadCpu();
  await cpu.during(work);
  return totalOf(cpu.microsPer(1)) / 1_000;
}
