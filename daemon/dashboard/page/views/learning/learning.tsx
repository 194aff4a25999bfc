import { QueryResult } from '../../parts/query-result.tsx';
import { useQuery } from '../../use-query.ts';
import { Experiments } from './experiments.tsx';
import { Lessons } from './lessons.tsx';
import { Outcomes } from './outcomes.tsx';

/** The live feed has no message for these. */
const POLLED = { everyMs: 30_000 } as const;

export function Learning() {
  return (
    <>
      <h1>Learning</h1>
      <h2>What became of remarks</h2>
      <QueryResult asked={useQuery('outcomes', { by: 'general' }, POLLED)}>
        {(view) => <Outcomes view={view} />}
      </QueryResult>
      <h2>Experiments</h2>
      <QueryResult asked={useQuery('experiments', {}, POLLED)}>{(view) => <Experiments view={view} />}</QueryResult>
      <h2>Lessons</h2>
      <QueryResult asked={useQuery('lessons', {}, POLLED)}>{(lessons) => <Lessons lessons={lessons} />}</QueryResult>
    </>
  );
}
