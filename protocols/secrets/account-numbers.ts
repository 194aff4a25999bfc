/** Finds the numbers of payment cards and bank accounts, by their issuer, their length and their checksum. */

/** One number in ten passes the checksum, so the issuer must fit too. That excludes Unix times. */
const ISSUED =
  /^(?:(?:4\d{3}|5[1-5]\d\d|22[2-9]\d|2[3-6]\d\d|27[0-2]\d|35[2-8]\d|6011|6[245]\d\d)\d{12}|3[47]\d{13}|3[068]\d{12})$/;
/** In one piece or grouped as on the card, but not within a word, a fraction or a longer list of groups. */
const CARD =
  /(?<![A-Za-z\d]|\d[.-])[2-6]\d{3}(?:\d{10,12}|([ -])\d{4}\1\d{4}\1\d{4}|([ -])\d{6}\2\d{4,5})(?![A-Za-z\d]|[.-]\d{3})/g;
/** The name before an id or a measurement: `span_id=`, `"orderId": `, `size `. */
const OTHER_NUMBER =
  /(?:(?<![a-z])(?:id|uid|bytes|size|offset|inode|ns|seed)|(?-i:[a-z](?:I[Dd]|Bytes|Size|Version)))\\?["']?[=: ]{1,3}\\?["']?$/i;
const NAME_CHARS = 30;

/** Countries by the length of their IBANs (ISO 13616). */
const IBAN_COUNTRIES: Readonly<Record<number, string>> = {
  15: 'NO',
  16: 'BE',
  18: 'DK FI FK FO GL NL SD',
  19: 'MK SI',
  20: 'AT BA EE KZ LT LU MN XK',
  21: 'CH HR LI LV',
  22: 'BG BH CR DE GB GE IE ME RS VA',
  23: 'AE GI IL IQ OM SO TL',
  24: 'AD CZ ES MD PK RO SA SE SK TN VG',
  25: 'LY PT ST',
  26: 'IS TR',
  27: 'BI DJ FR GR IT MC MR SM',
  28: 'AL AZ BY CY DO GT HN HU LB NI PL SV',
  29: 'BR EG PS QA UA',
  30: 'JO KW MU YE',
  31: 'MT SC',
  32: 'LC',
  33: 'RU',
};
const IBAN = new RegExp(
  String.raw`(?<![A-Za-z\d])(?=[A-Z]{2}\d\d)(?:${Object.entries(IBAN_COUNTRIES)
    .map(([length, codes]) => String.raw`(?:${codes.replaceAll(' ', '|')})\d\d(?: ?[A-Z\d]){${Number(length) - 4}}`)
    .join('|')})(?![A-Za-z\d])`,
  'g',
);

/** Accounts come first, because the digits of one may look like a card. */
export function maskAccountNumbers(text: string): string {
  return text
    .replace(IBAN, (iban) => (isValidIban(iban.replaceAll(' ', '')) ? '[an account number]' : iban))
    .replace(CARD, (card, _separator, _other, at: number) =>
      isCard(card.replaceAll(/\D/g, ''), text.slice(Math.max(0, at - NAME_CHARS), at)) ? '[a card number]' : card,
    );
}

function isValidIban(iban: string): boolean {
  const digits = (iban.slice(4) + iban.slice(0, 4)).replaceAll(/[A-Z]/g, (letter) => `${Number.parseInt(letter, 36)}`);
  return BigInt(digits) % 97n === 1n;
}

function isCard(digits: string, before: string): boolean {
  if (!ISSUED.test(digits) || (OTHER_NUMBER.test(before) && !/card/i.test(before))) return false;
  // The Luhn checksum doubles every second digit from the right, and adds up all digits.
  const weighted = [...digits].reverse().map((digit, at) => Number(digit) * (1 + (at % 2)));
  return weighted.reduce((sum, each) => sum + (each > 9 ? each - 9 : each), 0) % 10 === 0;
}
