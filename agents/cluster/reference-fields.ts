/** Recognises references by the conventions of the Kubernetes API, in a kind whose fields are unknown. */

/** `issuerRef`, `parentRefs` */
const REFERENCE = /[a-z]Refs?$/;
const PART_OF_REFERENCE = /^(?:name|namespace|kind|group|apiGroup)$/;
/** Other fields that end in `Name`, such as `userName` and `commonName`, hold data. */
const NAME_FIELD = /(?:[sS]ecret|[cC]onfigMap|[sS]erviceAccount|[cC]laim|Class)Name$/;
/** A `passwordRef` that is a text may be the password itself, whereas a `passwordSecretRef` names a Secret. */
const UNCLEAR_REFERENCE = /(?:pass|pwd|key|token|pin|auth|cred|code|salt)(?!.*SecretRefs?$)/i;
/** Below these fields, people choose the keys. */
const FREE_PARENT = /^(?:data|stringData|annotations|env|parameters)$|value|default/i;
const OBJECT_NAME = /^[a-z0-9][a-z0-9.-]{0,252}$/;
const KIND = /^[A-Z][A-Za-z0-9]{0,62}$/;

/** Whether a value only identifies another object. `path` has the names of the fields that lead to it. */
export function namesObject(path: readonly string[], value: unknown): boolean {
  const [key = '', parent = '', grandparent = ''] = path.toReversed();
  if (typeof value !== 'string' || !(key === 'kind' ? KIND : OBJECT_NAME).test(value)) return false;
  if (PART_OF_REFERENCE.test(key)) return REFERENCE.test(parent);
  if (FREE_PARENT.test(parent) || /value|default/i.test(grandparent)) return false;
  return NAME_FIELD.test(key) || (REFERENCE.test(key) && !UNCLEAR_REFERENCE.test(key));
}
