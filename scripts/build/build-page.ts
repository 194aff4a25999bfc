// npm run build:page: builds the dashboard for nodes that run from the sources.
import { resolve } from 'node:path';
import { PAGE_NAME } from '../../daemon/web/dashboard/page-directory.ts';
import { bundlePage } from './bundle/page.ts';

await bundlePage(resolve(import.meta.dirname, '../../dist', PAGE_NAME));
