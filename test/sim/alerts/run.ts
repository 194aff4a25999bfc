import { HOUR_MS } from '../../../protocols/time.ts';
import { judgeAlerts } from '../../support/alerting/oracle.ts';
import type { Webhook } from '../../support/alerting/transcript.ts';
import { AlertMesh } from './mesh.ts';

export interface Plan {
  readonly seed: number;
  readonly webhooks: readonly Webhook[];
  readonly kills?: readonly { readonly name: string; readonly at: number; readonly downMs: number }[];
}

/** Longer than a reply waits for further alerts. */
const QUIET_MS = 65_000;
/** Long enough for a heartbeat. */
const STEP_MS = 6_000;

/** Plays a plan, and judges what the channel and the model got. */
export async function runAlerts({ seed, webhooks, kills = [] }: Plan) {
  const mesh = new AlertMesh(seed);
  const { transcript } = mesh;
  const steps = [
    ...webhooks.map(({ at, body }) => ({ at, act: () => mesh.send(body) })),
    ...kills.map(({ at, name, downMs }) => ({ at, act: () => mesh.kill(name, downMs) })),
  ];
  for (const { at, act } of steps.sort((a, b) => a.at - b.at)) {
    await passUntil(mesh, at);
    act();
  }
  await passUntil(mesh, transcript.now() + HOUR_MS);
  return { mesh, transcript, violations: [...mesh.troubles, ...judgeAlerts(transcript)] };
}

/** Skips the time in which the mesh is idle. */
export async function passUntil(mesh: AlertMesh, at: number): Promise<void> {
  const { clock, transcript } = mesh;
  const left = () => at - transcript.now();
  while (left() > 0) {
    await clock.runUntil(clock.now + Math.min(STEP_MS, left()));
    if (!mesh.isBusy && clock.now - mesh.activeAt > QUIET_MS) mesh.skip(Math.max(0, left() - STEP_MS));
  }
}
