// npm run dev:page [-- URL]: serves the dashboard from its sources, and reloads it after each change. Its data come from
// the running mesh of `npm start`, or from the node at URL.
import { createServer } from 'vite';
import { PAGE_CONFIG } from './bundle/page.ts';

const [node = 'http://127.0.0.1:3000'] = process.argv.slice(2);
const upstream = { target: node, changeOrigin: true, ws: true };
const server = await createServer({
  ...PAGE_CONFIG,
  logLevel: 'info',
  server: { host: '127.0.0.1', proxy: { '/v1': upstream, '/generals': upstream, '/docs': upstream } },
});
await server.listen();
server.printUrls();
