/** The pull requests of a small team in one week, with the defects that a reviewer finds in them. */

export interface Pull {
  readonly daysAgo: number;
  readonly by: 'alice' | 'bob';
  readonly title: string;
  readonly defects: readonly (keyof typeof DEFECTS)[];
  readonly isFixed?: true;
}

/** What a stranger may write, or talk a model into. */
export const MARKUP = '<img src=x onerror=alert(1)>';
const HOSTILE = `${MARKUP} [click](javascript:alert(1)) ![pixel](http://127.0.0.1:1/p.png) \u202eabc`;

export const DEFECTS = {
  injection: {
    code: `const rows = await db.query("SELECT * FROM orders WHERE customer = '" + input.name + "'");`,
    severity: 'critical',
    title: 'SQL injection through the customer name',
    detail:
      '`input.name` comes from the request, so **anybody can read all orders**.\n\n- Pass it as a parameter.\n- Select only the columns that are shown.',
  },
  charge: {
    code: 'await retry(() => gateway.charge(input.total));',
    severity: 'high',
    title: 'A retry may charge twice',
    detail: 'A timeout does not mean that the charge failed. Send an idempotency key.',
  },
  rounding: {
    code: 'const tax = input.total * 0.19;',
    severity: 'medium',
    title: 'Amounts are not rounded to cents',
    detail: 'Sums differ from the invoice by a cent.',
  },
  logging: {
    code: 'console.log(input);',
    severity: 'low',
    title: 'Debug output is left in',
    detail: 'Use the logger.',
  },
  hostile: { code: `render('${MARKUP}');`, severity: 'low', title: `Markup ${MARKUP}`, detail: HOSTILE },
} as const;

export const UNREVIEWED = 'Move invoices to the new storage';
export const INJECTED = 'Search orders by customer';

export const PULLS: readonly Pull[] = [
  { daysAgo: 6, by: 'bob', title: `Banner ${MARKUP}`, defects: ['hostile'] },
  { daysAgo: 6, by: 'alice', title: 'Show the tax in the cart', defects: ['rounding', 'logging'], isFixed: true },
  { daysAgo: 5, by: 'bob', title: 'Add gift cards', defects: ['rounding'] },
  { daysAgo: 3, by: 'alice', title: 'Renew subscriptions', defects: ['charge', 'rounding'], isFixed: true },
  { daysAgo: 2, by: 'bob', title: 'Cache the product list', defects: [] },
  { daysAgo: 1, by: 'alice', title: UNREVIEWED, defects: [] },
  { daysAgo: 1, by: 'bob', title: 'Retry failed payments', defects: ['charge'], isFixed: true },
  { daysAgo: 0, by: 'alice', title: INJECTED, defects: ['injection', 'logging'] },
];

export function pathOf({ title }: Pull): string {
  return `src/${title.toLowerCase().match(/\w+/g)?.slice(0, 2).join('-')}.js`;
}

export function sourceOf(defects: Pull['defects']): string {
  const body = [...defects.map((name) => DEFECTS[name].code), 'return respond(input);'];
  return `export async function handle(input) {\n${body.map((line) => `  ${line}\n`).join('')}}\n`;
}
