import type { EventLine } from '#protocols/api/operator.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { createDisplay, parseFormat } from '../../format.ts';
import { toYaml } from '../../output/render.ts';
import type { Display, Format } from '../../output/rendering.ts';
import { parseEventsQuery } from '../requests.ts';
import { renderTailLine } from './events-view.ts';

/** Prints events as they arrive, one line or document each. Exits with 0 on Ctrl-C. */
export const run: CommandHandler = async (args, terminal) => {
  const format = parseFormat(args);
  const query = parseEventsQuery(args);
  const client = await createClient(args, terminal);
  for await (const event of client.tail(query, terminal.interrupted())) {
    terminal.stdout.write(await formatEvent(event, format, { ...createDisplay(terminal), wide: format === 'wide' }));
  }
  return EXIT.ok;
};

export async function formatEvent(event: EventLine, format: Format, display: Display): Promise<string> {
  switch (format) {
    case 'table':
    case 'wide':
      return renderTailLine(event, display);
    case 'json':
      return `${JSON.stringify(event)}\n`;
    case 'yaml':
      return `---\n${await toYaml(event)}`;
    case 'name':
      return `${event.eventId}\n`;
  }
}
