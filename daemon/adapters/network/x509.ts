/** Loads the library that creates certificates. Few nodes need it, and it fails unless its polyfill was loaded first. */
export async function loadX509() {
  await import('reflect-metadata/lite');
  return import('@peculiar/x509');
}
