import { Developments } from '../../agents/develop/routing/developments.ts';
import { PeopleCommands } from '../../agents/people/commands.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';

/** The two advisers that write records before an event is decided, in the order of a node. */
export class PeopleAdvisers extends Developments {
  readonly #commands: PeopleCommands;

  constructor(...args: ConstructorParameters<typeof Developments>) {
    super(...args);
    this.#commands = new PeopleCommands(...args);
  }

  override needsRecords(event: MeshEvent) {
    return super.needsRecords(event) || this.#commands.needsRecords(event);
  }

  override async buildRecords(event: MeshEvent, at: number) {
    return [...(await super.buildRecords(event, at)), ...(await this.#commands.buildRecords(event, at))];
  }
}
