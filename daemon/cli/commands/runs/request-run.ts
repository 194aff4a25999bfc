import type { RunTask } from '../../../../protocols/run.ts';
import { isOn } from '../../args.ts';
import type { Verb } from '../../command.ts';
import { runRenderedRendering } from '../../views/run-rendered.ts';
import { runWantedRendering } from '../../views/runs.ts';
import { speakerOf } from '../requests.ts';
import { viewVerb } from '../view-verb.ts';

/** Requests a run and says how to follow it; with `--dry-run` only shows what the run would be given. */
export function wantRun(task: RunTask): Verb {
  return (args, terminal) => {
    const verb = isOn(args, 'dry-run')
      ? viewVerb((client) => client.renderRun(task), runRenderedRendering)
      : viewVerb((client) => client.wantRun({ task, ...speakerOf(args, terminal) }), runWantedRendering);
    return verb(args, terminal);
  };
}
