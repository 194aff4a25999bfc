import { ask } from '../../../operator/asking/ask.ts';
import { hasCode } from '../../../protocols/errors.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { buildEventId } from '../../../protocols/ids.ts';
import { MINUTE_MS } from '../../../protocols/time.ts';
import { flaw } from '../../fakes/flaw-finder.ts';
import { ulidOf } from '../../fakes/manual-runtime.ts';
import { alertEvent } from '../../support/alerting/alert-event.ts';
import { OfficeMesh } from '../month/office.ts';
import { REPOSITORY } from '../month/payloads.ts';
import { chanceOf } from '../whole/chance.ts';
import { wallAt } from '../whole/sim-runtime.ts';
import { FALSE_ALARM, LINE_PREFIX, WatchedModel } from './model.ts';
import { equipNode, toNodeSpec } from './nodes.ts';
import { type Item, type Outcome, observe } from './outcomes.ts';
import { ADDED, type GrowthNode, type Plan, type Work } from './plan.ts';
import { GROWTH_PLANTS, type GrowthPlant } from './plants.ts';

export interface Run {
  /** By the name of the item. */
  readonly outcomes: ReadonlyMap<string, Outcome>;
  readonly troubles: readonly string[];
}

const AUTHOR = 'ada';
const STEP_MS = 1_000;
/** Until the others take a killed node for unreachable. */
const NOTICE_MS = 20_000;
const DOWN_MS = MINUTE_MS;
/** Longer than the turn of a standby publisher, and than the first retry of a review takes. */
const QUIET_MS = 65_000;
/** The last of three nodes reports a dead letter after two turns. */
const QUIET_AFTER_DEAD_MS = 125_000;
const COMMANDS = { prove: 'prove', why: 'why', ask: 'ask what does this change do?' };
const PACKAGE = JSON.stringify({ scripts: { test: 'node --test' } });

/** Gives the work of a plan to these nodes, and returns how each item ended. */
export async function runMesh(plan: Plan, nodes: readonly GrowthNode[], plant?: GrowthPlant): Promise<Run> {
  const model = new WatchedModel((ms) => mesh.pause(ms));
  const mesh: OfficeMesh = await OfficeMesh.open({
    seed: plan.seed,
    model,
    nodes: nodes.map(toNodeSpec),
    late: plan.joinsAt === undefined ? [] : [ADDED],
    equip: (name, office) => {
      const node = nodes.find((each) => each.name === name);
      return {
        ...(node ? equipNode(node, office, () => mesh.github.history) : office),
        ...(plant && GROWTH_PLANTS[plant]),
      };
    },
  });
  const added = nodes.find(({ name }) => name === ADDED);
  const items: Item[] = [];
  await mesh.pass(5_000);
  await phase(mesh, plan, async () => {
    for (const [index, work] of plan.work.entries()) {
      if (added && index === plan.joinsAt) mesh.start(ADDED);
      const isReceiving = added?.roles.includes('aggregator') && index > (plan.joinsAt ?? 0) && index % 2 === 0;
      mesh.receiver = isReceiving ? ADDED : 'gate';
      items.push(await begin(work, index + 1, mesh));
      await mesh.pass(STEP_MS);
    }
  });
  const commands = items.flatMap((item) =>
    item.work.is === 'pull' && item.work.command ? [{ item, command: item.work.command }] : [],
  );
  if (commands.length > 0)
    await phase(mesh, plan, async () => {
      for (const { item, command } of commands) {
        const comment = mesh.github.comment(item.number ?? 0, AUTHOR, `/mindmesh ${COMMANDS[command]}`);
        items.push({ ...item, name: `${item.name}, /mindmesh ${command}`, comment });
        await mesh.pass(STEP_MS);
      }
    });
  // Such a task counts by how it ends.
  const troubles = mesh.troubles.filter((each) => !each.includes('developer-unequipped'));
  return { outcomes: await observe(items, mesh, model.answered), troubles };
}

/** Acts during the plan's outage, and waits until nothing more is recorded. */
async function phase(mesh: OfficeMesh, { down }: Plan, act: () => Promise<void>): Promise<void> {
  if (down !== undefined) {
    mesh.killIn(0, down, DOWN_MS);
    await mesh.pass(NOTICE_MS);
  }
  await act();
  const { records } = mesh;
  let quietSince = mesh.now;
  while (mesh.now - quietSince < (records.some(({ type }) => type === 'dead') ? QUIET_AFTER_DEAD_MS : QUIET_MS)) {
    const seen = records.length;
    await mesh.pass(5_000);
    if (records.length > seen) quietSince = mesh.now;
  }
}

async function begin(work: Work, place: number, mesh: OfficeMesh): Promise<Item> {
  const { github } = mesh;
  const onForge = (number: number, detail = '') => ({
    name: `${place}. ${work.is}${detail}`,
    work,
    number,
    subject: `${REPOSITORY}#${number}`,
  });
  if (work.is === 'issue')
    return onForge(github.openIssue(AUTHOR, { title: 'The cart is empty', body: `Since ${place}.` }));
  if (work.is === 'pull') {
    const name = work.change === 'false alarm' ? FALSE_ALARM : `${LINE_PREFIX}${place}`;
    const line = work.change === 'clean' ? `export const ${name} = 1;\n` : flaw(name);
    const files = { 'package.json': PACKAGE, 'src/cart.ts': line };
    return onForge(github.openPull(AUTHOR, { branch: `work-${place}`, files }), `, ${work.change}`);
  }
  const subject = await mesh.during(
    work.is === 'alert' ? fire(work.clusters, place, mesh) : askOperator(work.clusters, place, mesh),
  );
  return { name: `${place}. ${work.is} about ${work.clusters.join(' and ') || 'no cluster'}`, work, subject };
}

/** Returns the subject. */
async function fire(clusters: readonly string[], place: number, mesh: OfficeMesh): Promise<string> {
  // Unrelated to the other alerts, so that each is investigated.
  const own = { alertname: `Alert${place}`, service: `service-${place}` };
  const labels = clusters.length === 0 ? [own] : clusters.map((cluster) => ({ ...own, cluster }));
  const id = buildEventId('alertmanager', `alert-${place}`);
  const event: MeshEvent = { ...alertEvent(labels, { group: `group-${place}` }), id, correlationid: id };
  await mesh.nodeOf(mesh.receiver).replica.append({ type: 'event', at: wallAt(mesh.now), event });
  return event.subject;
}

/** Returns the subject; undefined if nobody can be asked. */
async function askOperator(clusters: readonly string[], place: number, mesh: OfficeMesh): Promise<string | undefined> {
  const { card, replica, roster } = mesh.nodeOf('gate');
  const wall = () => wallAt(mesh.now);
  const runtime = { wall, ulid: () => ulidOf(wall(), chanceOf(place).random) };
  const request = { question: 'Which pods are restarting?', clusters: [...clusters] };
  try {
    return (await ask(request, card, { journal: replica, tables: replica.tables, roster, runtime })).eventId;
  } catch (error) {
    if (hasCode(error, 'nobody-to-ask')) return undefined;
    throw error;
  }
}
