import type { RunTask } from '#protocols/work/run.ts';
import { isOn } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { resolveActor } from '../requests.ts';
import { createViewHandler } from '../view-handler.ts';
import { runPreviewRendering } from './rendered-view.ts';
import { runRequestedRendering } from './runs-view.ts';

/** Requests a run and prints how to follow it. With `--dry-run`, only shows the run's inputs. */
export function createRunHandler(task: RunTask): CommandHandler {
  return (args, terminal) => {
    const handler = isOn(args, 'dry-run')
      ? createViewHandler((client) => client.renderRun(task), runPreviewRendering)
      : createViewHandler((client) => client.wantRun({ task, ...resolveActor(args, terminal) }), runRequestedRendering);
    return handler(args, terminal);
  };
}
