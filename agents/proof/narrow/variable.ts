import { type Narrower, toRelative } from './narrowing.ts';

export const TEST_FILE_VARIABLE = 'MINDMESH_TEST_FILE';

/** Narrows the command of any runner that reads the variable. Without it, the same command runs all tests. */
export const narrowByVariable: Narrower = (suite, { path }) => {
  if (!suite.shown.includes(TEST_FILE_VARIABLE)) return undefined;
  const shown = `export ${TEST_FILE_VARIABLE}=${toRelative(path, suite.folder)}; ${suite.shown}`;
  return { ...suite, argv: ['sh', '-c', shown], shown };
};
