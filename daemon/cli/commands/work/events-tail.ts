import type { EventLine } from '../../../../protocols/api/operator.ts';
import { clientOf } from '../../client/socket.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { formatOf, lookOf } from '../../format.ts';
import { toYaml } from '../../output/render.ts';
import type { Display, Format } from '../../output/rendering.ts';
import { tailLine } from '../../views/events.ts';
import { eventsQuery } from '../requests.ts';

/** Prints events as they come, one line or document each. Ends with 0 on ctrl-C. */
export const run: Verb = async (args, terminal) => {
  const format = formatOf(args);
  const query = eventsQuery(args);
  const client = await clientOf(args, terminal);
  for await (const event of client.tail(query, terminal.interrupted())) {
    terminal.stdout.write(await formatEvent(event, format, { ...lookOf(terminal), wide: format === 'wide' }));
  }
  return EXIT.ok;
};

export async function formatEvent(event: EventLine, format: Format, display: Display): Promise<string> {
  switch (format) {
    case 'table':
    case 'wide':
      return tailLine(event, display);
    case 'json':
      return `${JSON.stringify(event)}\n`;
    case 'yaml':
      return `---\n${await toYaml(event)}`;
    case 'name':
      return `${event.eventId}\n`;
  }
}
