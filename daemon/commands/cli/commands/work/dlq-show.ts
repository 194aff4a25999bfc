import { MeshError } from '#protocols/errors.ts';
import { getString } from '../../args.ts';
import { createViewHandler } from '../view-handler.ts';
import { deadLetterRendering } from './dlq-view.ts';

export const run = createViewHandler(async (client, args) => {
  const [id = '', slot] = [getString(args, 'event'), getString(args, 'slot')];
  const view = await client.explain(id);
  const tasks = view.tasks.filter((task) => task.state === 'dead' && (slot === undefined || task.slot === slot));
  if (tasks.length === 0) throw new MeshError('not-found', { what: 'dead letter for', id });
  return { ...view, tasks };
}, deadLetterRendering);
