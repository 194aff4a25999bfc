import { after } from 'node:test';
import { forgeSuite } from '../../contract/forge/forge.suite.ts';
import { startGiteaLab } from '../../support/gitea/lab.ts';

const lab = await startGiteaLab({ paginatesLike: '1.26' });
after(() => lab.stop());

forgeSuite('Gitea with the pagination of 1.26', lab);
