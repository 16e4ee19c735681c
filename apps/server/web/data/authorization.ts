/** The headers that carry the admin token. Only basic auth can carry one that is not printable ASCII. */
export function authorization(token: string): Record<string, string> {
  if (token === '') return {};
  if (/^[!-~]+$/.test(token)) return { authorization: `Bearer ${token}` };
  const bytes = new TextEncoder().encode(`:${token}`);
  const binary = Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
  return { authorization: `Basic ${btoa(binary)}` };
}
