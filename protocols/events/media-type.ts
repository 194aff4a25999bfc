export function isJson(type: string): boolean {
  return type === 'application/json' || /^application\/json *(;|$)/i.test(type);
}

/** The other content type that GitHub offers for a webhook. */
export function isForm(type: string): boolean {
  return /^application\/x-www-form-urlencoded *(;|$)/i.test(type);
}
