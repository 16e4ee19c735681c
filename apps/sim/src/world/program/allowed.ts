// All that a program gets of the real Node. Nothing here does I/O, tells the time or draws a random number. What is not
// listed is simulated or refused, and so is whatever a later Node adds.
import { share } from './node-patches.ts';
import { realModule } from './node-realm.ts';

/** The names in a text, which is easier to read than a long list of strings. */
const words = (text: string): readonly string[] => text.trim().split(/\s+/);

const WEB_STREAMS = `ByteLengthQueuingStrategy CountQueuingStrategy ReadableByteStreamController ReadableStream
  ReadableStreamBYOBReader ReadableStreamBYOBRequest ReadableStreamDefaultController ReadableStreamDefaultReader
  TextDecoderStream TextEncoderStream TransformStream TransformStreamDefaultController WritableStream
  WritableStreamDefaultController WritableStreamDefaultWriter`;
const PERFORMANCE = `Performance PerformanceEntry PerformanceMeasure PerformanceObserverEntryList
  PerformanceResourceTiming`;
const PATH =
  'basename dirname extname format isAbsolute join matchesGlob normalize parse toNamespacedPath _makeLong';

/** The globals, besides those of the language. */
export const ALLOWED_GLOBALS: readonly string[] =
  words(`AbortController Blob Buffer CloseEvent Crypto CryptoKey CustomEvent
  DOMException ErrorEvent Event EventTarget FormData Headers MessageEvent MessagePort Request Response SubtleCrypto TextDecoder
  TextEncoder URL URLPattern URLSearchParams atob btoa queueMicrotask ${PERFORMANCE} ${WEB_STREAMS}`);

/** The modules that are a class, and that programs get whole. */
const CLASS_MODULES = /^(events|stream|_stream_(duplex|passthrough|readable|transform|writable))$/;

/** By module: the functions and objects. Numbers, strings and `constants` are always allowed. */
const ALLOWED_EXPORTS: Readonly<Record<string, string>> = {
  async_hooks:
    'AsyncResource asyncWrapProviders executionAsyncId executionAsyncResource triggerAsyncId',
  buffer: 'Blob Buffer SlowBuffer atob btoa isAscii isLatin1 isUtf8 transcode',
  crypto: `Certificate Cipher Cipheriv Decipher Decipheriv Hash Hmac KeyObject Verify X509Certificate argon2Sync
    checkPrimeSync createCipher createCipheriv createDecipher createDecipheriv createHash createHmac createPrivateKey
    createPublicKey createSecretKey createVerify diffieHellman getCipherInfo getCiphers getCurves getFips getHashes hash
    hkdfSync pbkdf2Sync privateDecrypt privateEncrypt publicDecrypt scryptSync timingSafeEqual`,
  http: 'METHODS OutgoingMessage STATUS_CODES validateHeaderName validateHeaderValue websocketMask websocketUnmask',
  net: 'BlockList SocketAddress _normalizeArgs getDefaultAutoSelectFamily getDefaultAutoSelectFamilyAttemptTimeout isIP isIPv4 isIPv6',
  os: 'arch endianness platform type',
  path: PATH,
  'path/posix': PATH,
  'path/win32': PATH,
  perf_hooks: PERFORMANCE,
  punycode: 'decode encode toASCII toUnicode ucs2',
  querystring: 'decode encode escape parse stringify unescape unescapeBuffer',
  readline:
    'Interface clearLine clearScreenDown createInterface cursorTo emitKeypressEvents moveCursor',
  'readline/promises': 'Interface Readline createInterface',
  'stream/consumers': 'arrayBuffer blob buffer bytes json text',
  'stream/promises': 'finished pipeline',
  'stream/web': WEB_STREAMS,
  string_decoder: 'StringDecoder',
  tls: 'checkServerIdentity getCiphers rootCertificates',
  url: `URL URLPattern URLSearchParams Url domainToASCII domainToUnicode fileURLToPath fileURLToPathBuffer format parse
    resolve resolveObject urlToHttpOptions`,
  util: `MIMEParams MIMEType TextDecoder TextEncoder _errnoException _exceptionWithHostPort _extend aborted callbackify diff
    format formatWithOptions getCallSites getSystemErrorMap getSystemErrorMessage getSystemErrorName inherits inspect
    isArray isBoolean isBuffer isDate isError isFunction isNull isNullOrUndefined isNumber isObject isPrimitive isRegExp
    isString isSymbol isUndefined parseEnv promisify stripVTControlCharacters styleText toUSVString
    transferableAbortController transferableAbortSignal`,
  v8: `DefaultDeserializer DefaultSerializer Deserializer Serializer cachedDataVersionTag deserialize
    isStringOneByteRepresentation serialize`,
  vm: 'isContext',
  zlib: 'codes crc32 crc32c',
};

/** Loading these would change the real process, so their exports are listed here. */
const NEVER_LOADED: Readonly<Record<string, string>> = {
  domain: 'Domain create createDomain',
  repl: 'REPLServer Recoverable start writer',
  sqlite: 'DatabaseSync StatementSync backup',
  wasi: 'WASI',
};

/** A module that is a class, such as `node:events`; undefined for any other. */
export function classModule(name: string): unknown {
  if (!CLASS_MODULES.test(name)) return undefined;
  const real = realModule(name);
  for (const value of [real, ...Object.values(real)]) share(value);
  return real;
}

/** Whether one of Node's modules is known not to have an export in this version. */
export function lacksExport(name: string, key: string): boolean {
  return NEVER_LOADED[name] === undefined && !(key in realModule(name));
}

/** A new object with a module's allowed exports, and `refuse(key)` in place of each other function. */
export function allowedExports(
  name: string,
  refuse: (key: string) => unknown,
): Record<string, unknown> {
  const listed = NEVER_LOADED[name];
  if (listed !== undefined)
    return Object.fromEntries(words(listed).map((key) => [key, refuse(key)]));
  const real = realModule(name);
  const allowed = name === 'util/types' ? Object.keys(real) : words(ALLOWED_EXPORTS[name] ?? '');
  return Object.fromEntries(
    Object.entries(real).flatMap(([key, value]) => {
      if (allowed.includes(key) || key === 'constants' || Object(value) !== value)
        return [[key, share(value)]];
      return typeof value === 'function' ? [[key, refuse(key)]] : [];
    }),
  );
}
