const HIDDEN = '********';
/** To its last line, or to the end of the quoted value if it is cut off. */
const PEM_KEY =
  /-{0,5}BEGIN [A-Z ]{0,20}PRIVATE KEY(?:[^"]*?END [A-Z ]{0,20}PRIVATE KEY-*|[^"]*?(?=\\*"|$))/g;
/** "-----BEGIN" in base64, as a Kubernetes Secret holds a PEM file. */
const ENCODED_PEM = /LS0tLS1CRUdJTi(?:[\w+/=\r\n]|\\[rn])*/g;
const URL_PASSWORD = /(:\/\/[^\s:/@"[]{0,256}:)(?!\d+\/)[^\s"]{1,1024}@/g;

const SEPARATOR_OR_EXTENSION = /[/\\]|\.[a-z][a-z\d]{1,3}$/;
/** Base64 has slashes too, but hardly ever begins with a word and a slash. */
const BASE64 = /^(?!\/?[A-Za-z][a-z]{2,}\/)(?=.*[A-Z])[A-Za-z\d+/=, ]{22,}$/;

/** The text without PEM private keys and the passwords of URLs, for messages that quote what a user has passed. */
export function redactSecrets(text: string): string {
  return text
    .replace(PEM_KEY, HIDDEN)
    .replace(ENCODED_PEM, HIDDEN)
    .replace(URL_PASSWORD, `$1${HIDDEN}@`);
}

/** Whether the value of an option for a file is safe to show. If not, it may be the secret that the file should hold. */
export function looksLikePath(text: string): boolean {
  return (
    SEPARATOR_OR_EXTENSION.test(text) &&
    !/[\p{Cc}{]/u.test(text) &&
    !BASE64.test(text) &&
    redactSecrets(text) === text
  );
}
