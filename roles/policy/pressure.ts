/**
 * Backpressure: how much load a node still accepts (I4). The stages follow in this order as disk space shrinks, and in
 * reverse as it recovers: calm · hold (its orchestrator makes no new offers) · busy (its generals accept none) · closed
 * (ingest returns 503).
 */
export const PRESSURE_STAGES = ['calm', 'hold', 'busy', 'closed'] as const;
export type PressureStage = (typeof PRESSURE_STAGES)[number];

/** High-water marks. */
export interface Watermarks {
  /** Bytes to keep free on the disk. */
  readonly minFreeBytes: number;
  /** Share of the disk to keep free, 0–1. The larger of the two limits applies. */
  readonly minFreeShare: number;
  /** Maximum size of the store, bytes. */
  readonly maxStoreBytes: number;
  /** Maximum number of unsettled events. */
  readonly maxOpenEvents: number;
}

interface DiskSpace {
  readonly freeBytes: number;
  /** Size of the whole file system. */
  readonly totalBytes: number;
}

export interface ResourceUsage {
  /** Absent while it cannot be read; it then limits nothing. */
  readonly room?: DiskSpace;
  readonly storeBytes: number;
  readonly openEvents: number;
}

export interface Pressure {
  readonly stage: PressureStage;
  /** Reasons why ingest is closed; empty while it is open. */
  readonly closedFor: readonly string[];
}

export const NO_PRESSURE: Pressure = { stage: 'calm', closedFor: [] };

/** Only a full disk stops work: a full store and a backlog of open events shrink as work is done. */
const RESERVE_FACTORS = { hold: 1.2, busy: 1.1, closed: 1 } as const;
/** A stage ends only once the value is this much better than its limit; otherwise a value near the limit would flap. */
const HYSTERESIS = 1.05;

const DISK_FULL_REASON = 'the disk is nearly full';
const STORE_FULL_REASON = 'the store has reached its size limit (ingest.maxStoreBytes)';
const TOO_MANY_OPEN_REASON = 'too many events are open (ingest.maxOpenEvents)';

/** @param previous the pressure until now */
export function computePressure(load: ResourceUsage, marks: Watermarks, previous: Pressure = NO_PRESSURE): Pressure {
  const wasClosedFor = (reason: string) => previous.closedFor.includes(reason);
  const closedFor = [
    ...(isDiskLow('closed', load, marks, wasClosedFor(DISK_FULL_REASON)) ? [DISK_FULL_REASON] : []),
    ...(isOverLimit(load.storeBytes, marks.maxStoreBytes, wasClosedFor(STORE_FULL_REASON)) ? [STORE_FULL_REASON] : []),
    ...(isOverLimit(load.openEvents, marks.maxOpenEvents, wasClosedFor(TOO_MANY_OPEN_REASON))
      ? [TOO_MANY_OPEN_REASON]
      : []),
  ];
  // Limits that only close ingest do not stop the generals, whose work frees space again.
  const diskStage = (['busy', 'hold'] as const).find((stage) =>
    isDiskLow(stage, load, marks, isAtLeastStage(previous, stage)),
  );
  if (closedFor.includes(DISK_FULL_REASON)) return { stage: 'closed', closedFor };
  return { stage: diskStage ?? 'calm', closedFor };
}

/** Whether the orchestrator may make new offers. */
export function canOffer({ stage }: Pressure): boolean {
  return stage === 'calm';
}

/** Whether generals accept new work, instead of answering busy. */
export function canAccept({ stage }: Pressure): boolean {
  return stage === 'calm' || stage === 'hold';
}

/** Returns the bytes to keep free on a disk of this size. */
export function computeDiskReserve({ minFreeBytes, minFreeShare }: Watermarks, totalBytes: number): number {
  return Math.max(minFreeBytes, Math.ceil(minFreeShare * totalBytes));
}

function isDiskLow(
  stage: 'hold' | 'busy' | 'closed',
  { room }: ResourceUsage,
  marks: Watermarks,
  wasActive: boolean,
): boolean {
  if (room === undefined) return wasActive;
  return (
    room.freeBytes < computeDiskReserve(marks, room.totalBytes) * RESERVE_FACTORS[stage] * (wasActive ? HYSTERESIS : 1)
  );
}

function isOverLimit(value: number, limit: number, wasActive: boolean): boolean {
  return value >= limit * (wasActive ? 1 / HYSTERESIS : 1);
}

function isAtLeastStage({ stage }: Pressure, min: PressureStage): boolean {
  return PRESSURE_STAGES.indexOf(stage) >= PRESSURE_STAGES.indexOf(min);
}
