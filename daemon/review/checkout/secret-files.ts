/** Matched against the path, in any case. */
const SECRET_FILES: readonly RegExp[] = [
  /(?:^|\/)(?:\.env(?:[._-][^/]*)?|[^/]+\.env|\.envrc|\.flaskenv|\.dev\.vars(?:\.[^/]*)?)$/i,
  /(?:^|\/)(?:id_(?:rsa|dsa|ecdsa|ed25519)[^/.]*|[^/]+\.(?:pem|key|p8|p12|pfx|ppk|jks|keystore|kdbx|ovpn))$/i,
  /(?:^|\/)(?:[._]netrc|\.npmrc|\.pypirc|\.pgpass|\.my\.cnf|\.htpasswd|\.git-credentials|\.vault[_-](?:token|pass)[^/]*)$/i,
  /\.(?:tfvars(?:\.json)?|tfstate(?:\.backup)?)$/i,
  /(?:^|[/._-])(?:secrets?|credentials?|kubeconfig|talosconfig)(?:(?:[._-][\w.-]*)?\.(?:json|ya?ml|toml|ini|conf|properties|txt|csv))?$/i,
  /(?:^|\/)(?:service[_-]?account[^/]*\.json|local\.settings\.json)$/i,
  /(?:^|\/)(?:\.(?:ssh|aws|kube|gnupg|secrets)\/|\.docker\/config\.json$|secrets\/[^/.]+(?:\.txt)?$)/i,
];

/** Examples are written to be committed, and `.env.d.ts` is code. */
const NOT_SECRET = /[._-](?:example|sample|template|dist|schema)(?:\.[^/.]+)?$|\.env\.(?:d\.)?[cm]?[jt]s$/i;

/** Whether a file of this name usually holds secrets. Masking knows only some forms of them. */
export function isSecretFile(path: string): boolean {
  return SECRET_FILES.some((pattern) => pattern.test(path)) && !NOT_SECRET.test(path);
}
