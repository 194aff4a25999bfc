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

  hasRecords(event: MeshEvent): boolean {
    return (this.planRecords(event) ?? this.#commands.planRecords(event)) !== undefined;
  }

  async buildRecords(event: MeshEvent, at: number) {
    const builders = [this, this.#commands].flatMap((adviser) => adviser.planRecords(event) ?? []);
    return (await Promise.all(builders.map((build) => build(at)))).flat();
  }
}
