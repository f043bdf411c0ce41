/**
 * The globals of Node.js, and the members of those global objects to which a later version may add a clock, a timer or
 * a source of randomness.
 */

import type { Lists } from './lists.ts';

/** By the expression that gives the object. `EventSource` and `gc` exist only with an option of `node`. */
export const globalLists: Readonly<Record<string, Lists>> = {
  globalThis: {
    simulated: `
      AbortSignal Atomics Blob BroadcastChannel Buffer clearImmediate clearInterval clearTimeout CompressionStream
      console crypto CustomEvent Date DecompressionStream Event EventSource fetch File FinalizationRegistry FormData
      Function global globalThis Headers Intl localStorage Math MessageChannel MessagePort navigator performance
      Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
      PerformanceObserverEntryList PerformanceResourceTiming process Request Response sessionStorage setImmediate
      setInterval setTimeout Storage Temporal WeakRef WebAssembly WebSocket`,
    harmless: `
      AbortController AggregateError Array ArrayBuffer AsyncDisposableStack atob BigInt BigInt64Array BigUint64Array
      Boolean btoa ByteLengthQueuingStrategy CloseEvent CountQueuingStrategy Crypto CryptoKey DataView decodeURI
      decodeURIComponent DisposableStack DOMException encodeURI encodeURIComponent Error ErrorEvent escape eval
      EvalError EventTarget Float16Array Float32Array Float64Array gc Infinity Int16Array Int32Array Int8Array
      isFinite isNaN Iterator JSON Map MessageEvent NaN Navigator Number Object parseFloat parseInt Promise Proxy
      queueMicrotask QuotaExceededError RangeError ReadableByteStreamController ReadableStream
      ReadableStreamBYOBReader ReadableStreamBYOBRequest ReadableStreamDefaultController ReadableStreamDefaultReader
      ReferenceError Reflect RegExp Set SharedArrayBuffer String structuredClone SubtleCrypto SuppressedError Symbol
      SyntaxError TextDecoder TextDecoderStream TextEncoder TextEncoderStream TransformStream
      TransformStreamDefaultController TypeError Uint16Array Uint32Array Uint8Array Uint8ClampedArray undefined
      unescape URIError URL URLPattern URLSearchParams WeakMap WeakSet WritableStream
      WritableStreamDefaultController WritableStreamDefaultWriter`,
  },
  AbortSignal: { simulated: 'timeout', harmless: 'abort any' },
  Atomics: {
    simulated: 'notify wait waitAsync',
    harmless: 'add and compareExchange exchange isLockFree load or pause store sub xor',
  },
  'Blob.prototype': { simulated: 'arrayBuffer bytes stream text textStream', harmless: 'size slice type' },
  Date: { simulated: 'now parse', harmless: 'UTC' },
  Intl: {
    simulated: `
      Collator DateTimeFormat DisplayNames DurationFormat ListFormat NumberFormat PluralRules RelativeTimeFormat
      Segmenter`,
    harmless: 'getCanonicalLocales Locale supportedValuesOf',
  },
  Math: {
    simulated: 'random',
    harmless: `
      abs acos acosh asin asinh atan atan2 atanh cbrt ceil clz32 cos cosh exp expm1 f16round floor fround hypot imul
      log log10 log1p log2 max min pow round sign sin sinh sqrt tan tanh trunc`,
  },
  'SubtleCrypto.prototype': {
    simulated: `
      decapsulateBits decapsulateKey decrypt deriveBits deriveKey digest encapsulateBits encapsulateKey encrypt
      exportKey generateKey getPublicKey importKey sign unwrapKey verify wrapKey`,
  },
  Temporal: {
    simulated: 'Now',
    harmless: 'Duration Instant PlainDate PlainDateTime PlainMonthDay PlainTime PlainYearMonth ZonedDateTime',
  },
  'Temporal.Now': { simulated: 'instant plainDateISO plainDateTimeISO plainTimeISO timeZoneId zonedDateTimeISO' },
  WebAssembly: {
    simulated: 'compile compileStreaming instantiate instantiateStreaming',
    harmless: `
      CompileError Exception Global Instance JSTag LinkError Memory Module promising RuntimeError SuspendError
      Suspending Table Tag validate`,
  },
  'Navigator.prototype': { simulated: 'hardwareConcurrency language languages platform userAgent', refused: 'locks' },
};
