import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EarlierRemark } from '../../../../../agents/review/remarks/earlier-remarks.ts';
import { findRepeats } from '../../../../../agents/review/remarks/repeats.ts';
import type { Finding } from '../../../../../protocols/work/result.ts';
import { FAULT, HEADS } from '../../../../fakes/reviews.ts';

const [FIRST, SECOND] = HEADS;
const TEXTS: Readonly<Record<string, string>> = {
  [FIRST]: 'import a;\ncompare(a == b);\nend();',
  [SECOND]: 'import a;\nimport b;\ncompare(a == b);\nend();',
};
const EARLIER: EarlierRemark = {
  id: 'aaaaaa',
  head: FIRST,
  path: 'src/login.ts',
  line: 2,
  severity: 'high',
  title: FAULT.title,
  detail: '',
  state: 'open',
  isOwn: false,
  isByRules: false,
};
const { path: _path, line: _line, ...WHOLE } = { ...EARLIER, isOwn: true };

const CASES: readonly {
  id: string;
  now: Partial<Finding>;
  earlier?: EarlierRemark;
  settled?: string[];
  is: boolean;
}[] = [
  {
    id: 'its line, which has moved, in other words',
    now: { line: 3, title: 'Comparing the token leaks time' },
    earlier: { ...EARLIER, title: 'The token is compared with ==' },
    is: true,
  },
  { id: 'its line, with another problem', now: { line: 3, title: 'The caller is not authorised' }, is: false },
  {
    id: 'its line in a file that was renamed',
    now: { line: 3, where: 'src/sign-in.ts' },
    earlier: { ...EARLIER, pathNow: 'src/sign-in.ts' },
    is: true,
  },
  { id: 'the line that is where it was', now: { line: 2 }, is: false },
  { id: 'another file', now: { line: 3, where: 'src/other.ts' }, is: false },
  {
    id: 'a line whose thread people have closed',
    now: { line: 3 },
    earlier: { ...EARLIER, state: 'closed' },
    is: true,
  },
  { id: 'a fault that was mended and is back', now: { line: 3 }, earlier: { ...EARLIER, state: 'settled' }, is: false },
  { id: 'another one where the last is just settled', now: { line: 3 }, settled: ['aaaaaa'], is: false },
  { id: 'a line of the same commit', now: { line: 2 }, earlier: { ...EARLIER, head: SECOND }, is: true },
  { id: 'a line of a commit that is gone', now: { line: 2 }, earlier: { ...EARLIER, head: HEADS[2] }, is: true },
  {
    id: 'the whole, in the same words',
    now: { where: undefined, line: undefined, title: 'compares with `==`.' },
    earlier: { ...WHOLE, title: 'Compares with ==' },
    is: true,
  },
  {
    id: 'the whole, in other words',
    now: { where: undefined, line: undefined, title: 'New' },
    earlier: WHOLE,
    is: false,
  },
];
for (const { id, now, earlier = EARLIER, settled = [], is } of CASES) {
  test(`review / repeats / ${id}: ${is ? 'repeated' : 'new'}`, async () => {
    const findings = [
      { ...FAULT, title: 'Something else', where: 'x', line: 1 },
      { ...FAULT, ...now },
    ];
    const read = async ({ ref }: { readonly ref: string }) => TEXTS[ref];
    const repeats = await findRepeats({ findings, settled }, { head: SECOND, earlier: [earlier] }, read);
    assert.deepEqual(repeats, is ? { 1: 'aaaaaa' } : {});
  });
}
