import assert from 'node:assert/strict';
import { loadGenerals } from '../../../../../daemon/adapters/templates/generals.ts';
import { parseDefinitions } from '../../../../../protocols/definitions/parse-definitions.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import type { Offer } from '../../../../../protocols/work/dispatch.ts';
import type { Result } from '../../../../../protocols/work/result.ts';
import type { AppliedDefinitions, AppliedSet } from '../../../../../roles/ports/applied-definitions.ts';
import { type BootOptions, bootGeneral, OWNER, offerOf, recordsOn, until } from '../../../../fakes/general-node.ts';
import { AT } from '../../../../fakes/records.ts';
import type { ScriptedModel } from '../../../../fakes/scripted-model.ts';

const SHIPPED = await loadGenerals();

export function setOf(version: number, texts: Readonly<Record<string, string>>): AppliedSet {
  const files = Object.entries(texts).map(([name, text]) => ({ name, text }));
  const { definitions, problems } = parseDefinitions(files);
  assert.deepEqual(problems, []);
  return { stamp: { id: `set-${version}`, version, by: 'alice', at: AT }, files, definitions };
}

/** The sets that a node has received. The last one is current. */
export class ReceivedSets implements AppliedDefinitions {
  readonly #sets: AppliedSet[];
  readonly #listeners = new Set<() => void>();

  constructor(...sets: AppliedSet[]) {
    this.#sets = sets;
  }

  receive(set: AppliedSet): void {
    this.#sets.push(set);
    for (const listener of this.#listeners) listener();
  }

  current = () => this.#sets.at(-1);
  find = (id: string) => this.#sets.find(({ stamp }) => stamp.id === id);
  isAwaited = (id: string) => this.find(id) === undefined;

  onChange(listener: () => void) {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}

/** Starts a node with the shipped prompts. */
export async function startNode(options: BootOptions) {
  const node = await bootGeneral({ templates: SHIPPED.templates, manifests: SHIPPED.manifests, ...options });
  await node.general.start();
  const findResult = async ({ id }: MeshEvent): Promise<Result | undefined> =>
    (await recordsOn(node.disk)).flatMap((each) => (each.type === 'done' && each.eventId === id ? each.result : []))[0];
  const offer = (general: string, event: MeshEvent, fields: Partial<Offer> = {}) =>
    node.general.offer(OWNER, offerOf({ general, event, ...fields }));
  const resultOf = async (event: MeshEvent) => {
    await until('the task is done', async () => (await findResult(event)) !== undefined);
    return (await findResult(event)) ?? assert.fail();
  };
  const run = async (general: string, event: MeshEvent, set?: AppliedSet) => {
    assert.deepEqual(await offer(general, event, { definitions: set?.stamp }), { type: 'accept' });
    return resultOf(event);
  };
  const findOffer = (general: string) => node.card.generals.find(({ name }) => name === general);
  return { ...node, offer, resultOf, run, findOffer };
}

export function lastPromptOf({ requests }: ScriptedModel): string {
  return (requests.at(-1)?.messages ?? []).map(({ text }) => text).join('\n');
}
