// What is used of the package. Its own types are 23 MB: package.d.ts has these few, and tsconfig.json leaves this file out.
// biome-ignore lint/performance/noBarrelFile: with named exports, the bundle omits the rest of the package
export { createConfiguration, KubeConfig, RequestContext } from '@kubernetes/client-node';
