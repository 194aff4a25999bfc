import { COMPOUND, IDENTIFIER, type Narrower, withArguments } from './narrowing.ts';

export const narrowRust: Narrower = (suite, { name }) => {
  if (!/^cargo test\b/.test(suite.shown) || COMPOUND.test(suite.shown) || !IDENTIFIER.test(name)) return undefined;
  return withArguments(suite, suite.shown, name);
};
