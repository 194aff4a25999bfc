import type { CommandHandler } from '../../command.ts';
import { createDisplay } from '../../format.ts';
import { defuseCommands } from '../../output/sanitize.ts';
import { createViewAndNoticeHandler } from '../view-handler.ts';
import { renderRouteWarnings, routesRendering } from './routes-view.ts';

/** Lists the routes in force. Warnings go to standard error, so that `-o json` remains a list of routes. */
export const run: CommandHandler = createViewAndNoticeHandler(async (client, _args, terminal) => {
  const { routes, concerns } = await client.routing();
  const display = createDisplay({ ...terminal, stdout: terminal.stderr });
  return { view: routes, notice: defuseCommands(renderRouteWarnings(concerns, display)) };
}, routesRendering);
