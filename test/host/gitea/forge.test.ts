import { after } from 'node:test';
import { forgeSuite } from '../../contract/forge/forge.suite.ts';
import { startGiteaLab } from '../../support/gitea/lab.ts';

const lab = await startGiteaLab();
after(() => lab.stop());

forgeSuite('Gitea', lab);
