/** Single-word secrets whose prefix identifies their kind. The match extends as far as the format allows. */
const TOKEN_PATTERNS: Readonly<Record<string, readonly string[]>> = {
  'an age secret key': ['AGE-SECRET-KEY-1[0-9A-Z]{50,70}'],
  // https://github.blog/changelog/ announces new forms with dots: `ghs_APPID_JWT`.
  'a GitHub token': ['gh[opsur]_[A-Za-z0-9_.-]{20,1000}', 'github_pat_\\w{20,255}'],
  // https://docs.gitlab.com/security/tokens/#token-prefixes
  'a GitLab token': ['gl(?:pat|dt|rt|cbt|ptt|soat|ft|imt|agent|oas|ffct|wt)-[\\w.-]{20,320}', 'GR1348941[\\w-]{20}'],
  // https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_identifiers.html#identifiers-prefixes
  'an AWS access key': ['(?:AKIA|ASIA|ABIA|ACCA)[0-9A-Z]{16}(?!\\w)', 'ABSK[A-Za-z0-9+/]{100,300}={0,2}'],
  'a Google API key': ['AIza[\\w-]{35}'],
  'a Google token': ['GOCSPX-[\\w-]{20,40}', 'ya29\\.[\\w-]{20,2000}', '1//0[\\w-]{40,300}'],
  'an Azure storage key': ['(?<=AccountKey=)[A-Za-z0-9+/]{40,100}={0,2}'],
  'an Azure secret': ['[\\w.~]{3}\\dQ~[\\w.~-]{31,34}', '[A-Za-z0-9]{50,60}JQQJ99[A-Za-z0-9]{18,30}'],
  // Must contain a long word with a digit: `pk_user_organisation_memberships` is the primary key of a table.
  'an API key': [
    '(?:sk|rk|pk)[-_](?=(?:[A-Za-z0-9]{0,100}[-_]){0,30}(?=[A-Za-z]{0,100}\\d)[A-Za-z0-9]{12})[\\w-]{20,250}',
    '(?:sgp_|pul-|sbp_|bkua_|sntryu_|shippo_(?:live|test)_)(?:[0-9a-f]{16}_)?[0-9a-f]{40,64}',
    'rdme_[a-z0-9]{70}',
    'PMAK-[0-9a-f]{24}-[0-9a-f]{34}',
    'xkeysib-[0-9a-f]{64}-\\w{16}',
  ],
  'a token of a run': ['mm-[0-9a-f]{20}-\\d{1,9}\\.[\\w-]{20,100}'],
  'an npm token': ['npm_[A-Za-z0-9]{36}(?!\\w)'],
  'a PyPI token': ['pypi-[\\w-]{50,1000}'],
  'a RubyGems key': ['rubygems_[0-9a-f]{48}'],
  'a NuGet key': ['oy2[a-z0-9]{43}(?!\\w)'],
  'a Hugging Face token': ['hf_[A-Za-z0-9]{30,60}(?!\\w)'],
  'a Docker token': ['dckr_[op]at_[\\w-]{20,80}'],
  'a DigitalOcean token': ['do[opr]_v1_[a-f0-9]{64}(?!\\w)'],
  'a Tailscale key': ['tskey-[a-z]{1,20}-[A-Za-z0-9-]{16,120}'],
  'a Slack token': ['(?:xox[abceoprs]|xapp)-[\\w-]{10,200}'],
  'a Discord token': ['[MNO][\\w-]{23,27}\\.[\\w-]{6}\\.[\\w-]{27,40}(?![\\w-])'],
  'a Telegram token': ['(?:bot)?\\d{8,10}:AA[\\w-]{33}(?![\\w-])'],
  'a JSON Web Token': ['eyJ[\\w-]{10,2000}\\.[\\w-]{10,4000}\\.[\\w-]{10,2000}'],
  'a Grafana token': [
    'glsa_[A-Za-z0-9]{20,50}_[0-9a-fA-F]{8}',
    'glc_[A-Za-z0-9+/]{32,400}={0,2}',
    'eyJrIjoi[\\w+/]{40,400}={0,2}',
  ],
  'a signing secret': ['whsec_[A-Za-z0-9+/]{24,100}={0,2}'],
  'a SendGrid key': ['SG\\.[\\w-]{16,32}\\.[\\w-]{32,64}'],
  'a Twilio key': ['SK[0-9a-f]{32}(?!\\w)'],
  'a Mailgun key': ['key-[0-9a-f]{32}(?!\\w)', '[0-9a-f]{32}-[0-9a-f]{8}-[0-9a-f]{8}(?![\\w-])'],
  'a Vault token': ['hv[sbr]\\.[\\w-]{20,400}'],
  'a Terraform token': ['[A-Za-z0-9]{14}\\.atlasv1\\.[\\w-]{60,70}'],
  'a Databricks token': ['dapi[0-9a-f]{32}(?:-\\d)?(?!\\w)'],
  'a Shopify token': ['shp(?:at|ca|pa|ss)_[0-9a-fA-F]{32}'],
  'a Heroku key': ['HRKU-[\\w-]{36,80}'],
  'an Atlassian token': ['AT(?:ATT|CTT|BB)(?=[A-Za-z]{0,100}\\d)[\\w=-]{24,300}'],
  'a 1Password key': [
    'A3-[A-Z0-9]{6}-[A-Z0-9]{6}-?[A-Z0-9]{5}-[A-Z0-9]{5}-[A-Z0-9]{5}-[A-Z0-9]{5}',
    'ops_eyJ[\\w+/]{40,2000}={0,2}',
  ],
  'a New Relic key': ['NR(?:AK|II|JS|RA)-(?=[A-Za-z]{0,100}\\d)[\\w-]{20,60}'],
  'a Dynatrace token': ['dt0[a-z]\\d\\d\\.[A-Z0-9]{24}\\.[A-Z0-9]{64}'],
  'a Doppler token': ['dp\\.(?:pt|st|ct|sa|scim|audit)\\.[\\w.-]{40,100}'],
  'a Fly.io token': ['fm[12][ar]?_[A-Za-z0-9+/]{80,2000}={0,3}'],
  'a Square token': ['sq0[a-z]{3}-[\\w-]{22,60}'],
  'an OpenShift token': ['sha256~[\\w-]{43}(?![\\w-])'],
  'an Alibaba access key': ['LTAI[A-Za-z0-9]{16,20}(?!\\w)'],
};

const TOKEN_START = '(?<![A-Za-z0-9])';
const PATTERNS_BY_KIND = Object.entries(TOKEN_PATTERNS).map(
  ([kind, patterns]) => [kind, new RegExp(`${TOKEN_START}(?:${patterns.join('|')})`, 'g')] as const,
);
const ANY_TOKEN = new RegExp(`${TOKEN_START}(?:${Object.values(TOKEN_PATTERNS).flat().join('|')})`);

export const NAMED_KINDS: readonly string[] = Object.keys(TOKEN_PATTERNS);

/** @param word a long word of token characters */
export function replaceNamed(word: string, mask: (kind: string, secret: string) => string): string {
  if (!ANY_TOKEN.test(word)) return word;
  return PATTERNS_BY_KIND.reduce(
    (text, [kind, pattern]) => text.replace(pattern, (secret) => mask(kind, secret)),
    word,
  );
}
