import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findCallers } from '../../../../../agents/repository/code/callers.ts';
import { MAX_READ_FILES } from '../../../../../agents/repository/code/select-uses.ts';
import { Checkout } from '../../../../support/checkout.ts';

type Files = Readonly<Record<string, string>>;

/** Changes `OLD` in each file. */
async function findIn(files: Files) {
  using checkout = new Checkout();
  checkout.commit(files);
  const changed = Object.entries(files).filter(([, text]) => text.includes('OLD'));
  checkout.commit(Object.fromEntries(changed.map(([path, text]) => [path, text.replace('OLD', 'NEW')])));
  const callers = await findCallers(checkout.listChanges(), checkout.toToolContext(), undefined);
  return { ...callers, paths: [...new Set(callers.names.flatMap(({ uses }) => uses.map(({ path }) => path)))].sort() };
}

/** The files with `yes` in their path use the changed definition. */
const CASES: Readonly<Record<string, Files>> = {
  'a function of Go': {
    'svc/go.mod': 'module example.com/shop\n',
    'svc/url/url.go': 'package url\nfunc Parse(OLD string) {\n}\n',
    'svc/url/yes.go': 'package url\nvar a = Parse("")\n',
    'svc/yes1.go': 'import "example.com/shop/url"\nvar a = url.Parse("")\n',
    'svc/yes2.go': 'import (\n\t"net/url" // (for Parse)\n\town "example.com/shop/url"\n)\nvar a = own.Parse("")\n',
    'svc/yes3.go': 'import . "example.com/shop/url"\nvar a = Parse("")\n',
    'svc/library.go': 'import "net/url"\nvar a = url.Parse("")\n',
    'svc/method.go': 'import "example.com/shop/url"\nvar a = flags.Parse("")\n',
    'svc/other/own.go': 'package other\nvar a = Parse("")\n',
  },
  ...Object.fromEntries(
    Object.entries({
      compact: 'class Billing::SendJob < OLD\nend\n',
      nested: 'module Billing\n  class SendJob < OLD\n  end\nend\n',
    }).map(([style, text]) => [
      `a class of Ruby in a ${style} namespace`,
      {
        'jobs/send_job.rb': text,
        'yes1.rb': 'class Order\n  def close\n    Billing::SendJob.perform_later(id)\n  end\nend\n',
        'yes2.rb': 'module Billing\n  class Run\n    JOB = SendJob\n  end\nend\n',
        'yes3.erb': '<p>\n  <%= ::Billing::SendJob.count %>\n</p>\n',
        'yes4.rb': 'class Run\n  include Billing\n  JOB = SendJob\nend\n',
        'yes5.rb': 'class SendJob\n  NEXT = Billing::SendJob\nend\n',
        'library.rb': 'Mail::SendJob.new\nStripe::Billing::SendJob.new\n',
        'top.rb': 'SendJob.new\nmodule Billing\n  JOB = ::SendJob\nend\n',
      },
    ]),
  ),
  'a class of Ruby at the top level': {
    'application.rb': 'class Application < OLD\nend\n',
    'yes1.rb': 'describe "it" do\n  Application.first\nend\n',
    'yes2.rb': 'module Shop\n  ALL = ::Application.all\nend\n',
    'shop.rb': 'module Shop\n  class Application\n  end\nend\n',
    'nearer.rb': 'module Shop\n  ALL = Application.all\nend\n',
    'library.rb': 'Doorkeeper::Application.first\n',
  },
  'the class of a Rails application': {
    'config/application.rb':
      'module Shop\n  class Application < Rails::Application\n    config.zone = OLD\n  end\nend\n',
    'yes.rb': 'Shop::Application.load_tasks\n',
    'library.rb': 'Doorkeeper::Application.first\n',
  },
  'a class method of Ruby': {
    'application.rb': 'class Application\n  def self.by_uid(OLD)\n  end\nend\n',
    'yes.rb': 'Application.by_uid(1)\n',
    'library.rb': 'Doorkeeper::Application.by_uid(1)\n',
  },
  'an inherited constant of Ruby': {
    'plan.rb': 'class Plan\n  MAX_SEATS = OLD\nend\n',
    'yes1.rb': 'puts Trial::MAX_SEATS\n',
    'yes2.rb': 'puts plan.class::MAX_SEATS\n',
  },
  'a method of Go': {
    'rules/set.go': 'package rules\nfunc (r *RuleSet) Parse(OLD string) {\n}\n',
    'yes.go': 'func f(all *rules.RuleSet) {\n\tall.Parse("")\n}\n',
    'library.go': 'import "time"\nvar a = time.Parse("")\nvar b = tmpl.Parse("")\n',
  },
  'a method of Go that is called through an exported field': {
    'go.mod': 'module example.com/shop\n',
    'stock/shelf.go': 'package stock\nfunc (s *Shelf) Reset(OLD string) {\n}\n',
    'yes.go': 'import "example.com/shop/stock"\nfunc f(a *App) {\n\ta.Front.Reset("")\n}\n',
    'library.go': 'import "time"\nfunc g(a *App) {\n\ta.Timer.Reset(1)\n}\n',
  },
  'the body of a method with an override': {
    'cart.py': 'class Cart:\n    def settle(self):\n        return OLD\n',
    'yes.py': 'from cart import Cart\nCart().settle()\n',
    'gift.py': 'from cart import Cart\nclass Gift(Cart):\n    def settle(self):\n        return 0\n',
  },
  'a function of TypeScript': {
    'lib/package.json': '{ "name": "@acme/core" }',
    'lib/src/rules.ts': 'export function parse(OLD) {\n}\n',
    'yes1.ts': "import {\n  a, // it's old\n  parse,\n} from './lib/src/rules.js';\nparse(1);\n",
    'yes2.ts': "import * as all from '@acme/core';\nall.parse(1);\n",
    'yes3.ts': "import { parse } from '@/rules';\nparse(1);\n",
    'yes4.js': "const { parse } = require('./barrel');\nparse(1);\n",
    'yes5.js': "const parse = require('./lib/src/rules');\nparse(1);\n",
    'library.ts': "import { parse } from 'yaml';\nparse(1);\n",
    'global.ts': "import { a } from './lib/src/rules.js';\nJSON.parse(1);\nschema.parse(1);\n",
    'unimported.ts': "import { a } from 'b';\nconst f = (parse) => parse(1);\n",
    'dates.ts': 'export function parse() {\n}\nparse();\n',
    'other.ts': "import { parse } from './dates.ts';\nparse(1);\n",
  },
  'a function of Python': {
    'src/shop/rules.py': 'def parse(OLD):\n    pass\n',
    'src/shop/yes1.py': 'from . import rules\nrules.parse(1)\n',
    'yes2.py': 'from shop.rules import (\n    a,  # (why)\n    parse,\n)\nparse(1)\n',
    'yes3.py': 'import shop.rules as r\nr.parse(1)\n',
    'yes4.py': 'import os\nfrom shop import *\nparse(1)\n',
    'library.py': 'import ast\nfrom dateutil.parser import parse\nast.parse(parse(1))\n',
    'src/shop/dates.py': 'def parse():\n    pass\n',
    'other.py': 'from shop import dates\ndates.parse(1)\n',
  },
  'a function of Python behind imports with modifiers': {
    'shop/prices.py': 'lazy import json\ndef total(OLD):\n    pass\n',
    'shop/stock.py': 'def total():\n    pass\n',
    'yes1.py': 'import os\nlazy from shop.prices import total\ntotal(1)\n',
    'yes2.py': 'lazy import shop.prices as p\np.total(1)\n',
    'yes3.py': 'import os\nunheard from shop.prices import (\n    total,\n)\ntotal(1)\n',
    'other1.py': 'lazy from shop.stock import total\ntotal()\n',
    'other2.py': 'lazy import shop.stock as prices\nprices.total()\n',
  },
  'a function of TypeScript behind imports with modifiers': {
    'prices.ts': "export type * from './types.ts';\nexport function total(OLD) {\n}\n",
    'stock.ts': 'export function total() {\n}\n',
    'yes1.ts': "import defer * as p from './prices.ts';\np.total(1);\n",
    'yes2.ts': "export type * from './stock.ts';\nimport { type A, total } from './prices.ts';\ntotal(1);\n",
    'yes3.ts': "import a from 'a';\nunheard import { total } from './prices.ts';\ntotal(1);\n",
    'yes4.ts': "const p = await import.defer('./prices.ts');\np.total(1);\n",
    'other1.ts': "import defer * as prices from './stock.ts';\nprices.total();\n",
    'other2.ts': "import source wasm from './prices.ts';\nsource.total();\n",
  },
  'a method of Java behind the import of a module': {
    'com/acme/Prices.java':
      'package com.acme;\nimport module java.base;\nclass Prices {\n  int total(int OLD) {\n  }\n}\n',
    'Yes1.java': 'import module com.acme;\nint a = Prices.total(1);\n',
    'Yes2.java': 'import module java.base;\nPrices module, base;\nint a = module.total(1);\n',
    'Yes3.java': 'import module java.base;\nPrices base;\nint a = base.total(1);\n',
    'Other.java': 'import module java.base;\nimport org.other.Prices;\nint a = Prices.total(1);\n',
  },
  'a function of Rust behind an import with a visibility': {
    'src/prices.rs': 'pub fn total(OLD: u8) {\n}\n',
    'src/stock.rs': 'pub fn total() {\n}\n',
    'src/yes.rs': 'use std::fmt;\npub(crate) use crate::prices::total;\nlet a = total(1);\n',
    'src/other.rs': 'pub(crate) use crate::stock::total;\nlet a = total();\n',
  },
  'a method with a common name': {
    'session.py': 'class CookieSession:\n    def update(self, OLD):\n        pass\n',
    'yes1.py': 'request.session.update(1)\n',
    'yes2.py': 's = CookieSession()\ns.update(1)\n',
    'yes3.py': 'class Signed(CookieSession):\n    def sign(self):\n        self.update(1)\n',
    'yes4.py': 'from session import open_session\nopen_session().update(1)\ncurrent.update(1)\n',
    'yes5.py': 'from session import shared\nshared.update(1)\n',
    'dictionary.py': 'options.update(a=1)\n',
    'own.py': 'class Bar:\n    def update(self):\n        self.update()\n',
  },
  'a method far below the start of its class': {
    'yes.py': `class App:\n${'    a = 1\n'.repeat(1_000)}    def finish(self, OLD):\n        self.finish(1)\n`,
    'own.py': 'def finish():\n    finish()\n',
  },
  'a method with a rare name': {
    'cart.ts': 'export class Cart {\n  checkout(OLD) {\n  }\n}\n',
    'yes.ts': "import { a } from 'b';\nmine.checkout(1);\n",
    'library.ts': "import git from 'isomorphic-git';\ngit.checkout(1);\n",
  },
  'a function of Rust': {
    'Cargo.toml': '[package]\nname = "my-shop"\n',
    'src/rules.rs': 'pub fn parse(OLD: u8) {\n}\n',
    'src/yes1.rs': 'use crate::rules::{self, Rule};\nlet a = rules::parse(1);\n',
    'examples/yes2.rs': 'use my_shop::parse;\nlet a = parse(1);\n',
    'src/library.rs': 'use syn::{parse, Item};\nlet a = parse(1);\nlet b = Url::parse(text.parse());\n',
  },
  'a static method of Java': {
    'com/acme/Rules.java': 'package com.acme;\nclass Rules {\n  static int parse(int OLD) {\n  }\n}\n',
    'Yes1.java': 'import com.acme.Rules;\nint a = Rules.parse(1);\n',
    'Yes2.java': 'import static com.acme.Rules.parse;\nint a = parse(1);\n',
    'Library.java': 'import java.time.Instant;\nint a = Instant.parse(Duration.parse(1));\n',
    'Other.java': 'import org.other.Rules;\nint a = Rules.parse(1);\n',
  },
  'a method of Ruby': {
    'rules.rb': 'module Shop::Rules\n  def self.parse(OLD)\n  end\nend\n',
    'yes.rb': 'Shop::Rules.parse(1)\n',
    'library.rb': 'JSON.parse(1)\n',
  },
  'a static method of PHP': {
    'src/Rules.php': 'namespace Acme\\Shop;\nclass Rules {\n  public static function parse($OLD) {\n  }\n}\n',
    'yes.php': 'use Acme\\Shop\\Rules;\nRules::parse(1);\n',
    'library.php': 'use Carbon\\Carbon;\nCarbon::parse(1);\n',
  },
  'functions of C and C++': {
    'yes.c': 'static int helper(int a) {\n  return OLD;\n}\nint a = helper(1);\n',
    'other.c': 'int a = helper(1);\n',
    'order.cpp': 'namespace shop {\nvoid sort(int OLD) {\n}\n}\n',
    'yes.cpp': 'int a = shop::sort(1);\n',
    'library.cpp': 'int a = std::sort(b.sort());\n',
  },
};

for (const [title, files] of Object.entries(CASES)) {
  test(`general / namesakes / only the true callers of ${title} are listed`, async () => {
    const expected = Object.keys(files).filter((path) => /yes/i.test(path));
    assert.deepEqual((await findIn(files)).paths, expected.sort());
  });
}

test('general / namesakes / a true caller is found among more files than are read', async () => {
  const others = Array.from({ length: MAX_READ_FILES }, (_, i) => [
    `a/${i}.go`,
    'import "net/url"\nvar a = url.Parse("")\n',
  ]);
  const { paths } = await findIn({
    ...Object.fromEntries(others),
    'rules/rules.go': 'package rules\nfunc Parse(OLD string) {\n}\n',
    'z/load.go': 'import "example.com/shop/rules"\nvar a = rules.Parse("")\n',
  });
  assert.deepEqual(paths, ['z/load.go']);
});

test('general / namesakes / a name is called unused only if its other lines surely mean something else', async () => {
  const { unused, omitted } = await findIn({
    'stack.py': 'class Stack:\n    def push(self, OLD):\n        pass\n',
    'rules.py': 'def parse(OLD):\n    pass\n',
    'use.py': 'import ast\nitems.push(ast.parse(1))\n',
  });
  assert.deepEqual({ unused, omitted }, { unused: ['parse'], omitted: ['push'] });
});

test('general / namesakes / callers below vendor/ are listed if the repository names their files', async () => {
  using checkout = new Checkout();
  const define = (parameter: string) => ({ 'age.js': `function isAdult(${parameter}) {\n}\n` });
  checkout.commit({ ...define('a'), 'vendor/ours/a.js': 'isAdult(1);\n', 'vendor/theirs/a.js': 'isAdult(1);\n' });
  checkout.commit(define('b'));
  const context = checkout.toToolContext({ namingPatterns: async () => [['vendor/ours']] });
  const { names } = await findCallers(checkout.listChanges(), context, undefined);
  assert.deepEqual(
    names[0]?.uses.map(({ path }) => path),
    ['vendor/ours/a.js'],
  );
});
