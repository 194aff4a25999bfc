import { type Document, isNode, isScalar, parseDocument } from 'yaml';
import { deepMerge } from '../../daemon/node/config/merge.ts';
import { type Manifest, refOf } from './manifest.ts';

const FILE = 'mindmesh.yaml';

/** The `mindmesh.yaml` in a ConfigMap. */
export class NodeSettings {
  readonly #configMap: Manifest;
  readonly #document: Document;

  constructor(configMap: Manifest) {
    this.#configMap = configMap;
    this.#document = parseDocument(configMap.data?.[FILE] ?? '');
    const [error] = this.#document.errors;
    if (error) throw new Error(`${FILE} in ${refOf(configMap)}: ${error.message}`);
  }

  has(key: string): boolean {
    return this.#document.getIn(key.split('.')) != null;
  }

  get(key: string): unknown {
    const value = this.#document.getIn(key.split('.'));
    return isNode(value) ? value.toJS(this.#document) : value;
  }

  /** Changes the ConfigMap, unless it has a value for the key. */
  setDefault(key: string, value: unknown): void {
    if (this.has(key)) return;
    const path = key.split('.');
    for (let length = 1; length < path.length; length++) {
      // A section without keys.
      const section = this.#document.getIn(path.slice(0, length), true);
      if (isScalar(section) && section.value === null) this.#document.deleteIn(path.slice(0, length));
    }
    this.#document.setIn(path, value);
    this.#save();
  }

  /** Changes the ConfigMap, also where it has a value. Lists are replaced. */
  override(values: Readonly<Record<string, unknown>>): void {
    const merged: Record<string, unknown> = this.#document.toJS() ?? {};
    deepMerge(merged, values);
    this.#document.contents = this.#document.createNode(merged);
    this.#save();
  }

  remove(key: string): void {
    if (!this.has(key)) return;
    this.#document.deleteIn(key.split('.'));
    this.#save();
  }

  /** Returns the files of `keys/` that the settings refer to, below `key` or anywhere. */
  referencedKeys(key?: string): string[] {
    const json = JSON.stringify(this.#document.getIn(key?.split('.') ?? []) ?? null);
    return [...json.matchAll(/[fF]ile":"(?:\.\/)?keys\/([^"]+)"/g)].map(([, name = '']) => name);
  }

  #save(): void {
    this.#configMap.data = { ...this.#configMap.data, [FILE]: this.#document.toString({ lineWidth: 0 }) };
  }
}
