/** The exports of Node's modules. */

import type { Lists } from './lists.ts';

const lists = {
  _http_agent: { simulated: 'Agent globalAgent hasPendingRead' },
  _http_client: { simulated: 'ClientRequest' },
  _http_common: {
    simulated: 'freeParser HTTPParser parsers',
    harmless: `
      _checkInvalidHeaderChar _checkIsHttpToken calculateLenientFlags chunkExpression continueExpression isLenient
      kIncomingMessage kSkipPendingData methods prepareError`,
  },
  _http_incoming: {
    harmless: `
      asciiEqualIgnoreCase getRawHeader IncomingMessage kDetachAbortSignal kHeadersCount readStart readStop`,
  },
  _http_outgoing: {
    simulated: 'OutgoingMessage',
    harmless: `
      isValidHeaderName isValidHeaderValue kHighWaterMark kUniqueHeaders parseUniqueHeadersOption validateHeaderName
      validateHeaderValue`,
  },
  _http_server: {
    simulated: `
      _connectionListener httpServerPreClose Server ServerResponse setupConnectionsTracking storeHTTPOptions`,
    harmless: 'kConnectionsCheckingInterval kServerResponse STATUS_CODES',
  },
  _tls_common: { refused: 'createSecureContext SecureContext translatePeerCertificate' },
  _tls_wrap: { refused: 'connect createServer Server TLSSocket' },
  assert: {
    harmless: `
      Assert AssertionError deepEqual deepStrictEqual doesNotMatch doesNotReject doesNotThrow equal fail ifError
      match notDeepEqual notDeepStrictEqual notEqual notStrictEqual ok partialDeepStrictEqual rejects strict
      strictEqual throws`,
  },
  async_hooks: {
    simulated: 'AsyncResource createHook executionAsyncId triggerAsyncId',
    harmless: 'AsyncLocalStorage asyncWrapProviders executionAsyncResource',
  },
  buffer: {
    simulated: 'Blob Buffer File',
    harmless: `
      atob btoa constants INSPECT_MAX_BYTES isAscii isLatin1 isUtf8 kMaxLength kStringMaxLength resolveObjectURL
      transcode`,
  },
  child_process: { simulated: '_forkChild ChildProcess exec execFile execFileSync execSync fork spawn spawnSync' },
  cluster: {
    simulated: `
      _events _eventsCount _getServer _maxListeners _setupWorker disconnect fork isMaster isPrimary isWorker
      schedulingPolicy settings setupMaster setupPrimary worker Worker workers`,
  },
  console: {
    simulated: `
      _ignoreErrors _stderr _stderrErrorHandler _stdout _stdoutErrorHandler _times assert clear Console count
      countReset debug dir dirxml error group groupCollapsed groupEnd info log table time timeEnd timeLog trace warn`,
    harmless: 'context createTask profile profileEnd timeStamp',
  },
  constants: { harmless: 'defaultCipherList defaultCoreCipherList' },
  crypto: {
    simulated: `
      argon2 checkPrime createDiffieHellman createDiffieHellmanGroup createECDH createPrivateKey createSign
      decapsulate diffieHellman DiffieHellman DiffieHellmanGroup ECDH encapsulate fips generateKey generateKeyPair
      generateKeyPairSync generateKeySync generatePrime generatePrimeSync getDiffieHellman getRandomValues Hash hkdf
      Hmac KeyObject parsePKCS12 pbkdf2 privateDecrypt privateEncrypt prng pseudoRandomBytes publicEncrypt
      randomBytes randomFill randomFillSync randomInt randomUUID randomUUIDv7 rng scrypt sign Sign subtle verify
      webcrypto`,
    harmless: `
      argon2Sync Certificate checkPrimeSync Cipheriv constants createCipheriv createDecipheriv createHash createHmac
      createMac createPublicKey createSecretKey createVerify Decipheriv getCipherInfo getCiphers getCurves getFips
      getHashes getMacs hash hkdfSync pbkdf2Sync publicDecrypt scryptSync secureHeapUsed timingSafeEqual Verify
      X509Certificate`,
    refused: 'setEngine setFips',
  },
  dgram: { simulated: 'createSocket Socket' },
  diagnostics_channel: {
    simulated: 'boundedChannel BoundedChannel channel hasSubscribers subscribe tracingChannel unsubscribe',
    harmless: 'Channel',
  },
  dns: {
    simulated: `
      getDefaultResultOrder getServers lookup lookupService promises resolve resolve4 resolve6 resolveAny resolveCaa
      resolveCname resolveMx resolveNaptr resolveNs resolvePtr Resolver resolveSoa resolveSrv resolveTlsa resolveTxt
      reverse setDefaultResultOrder setServers`,
  },
  'dns/promises': {
    simulated: `
      getDefaultResultOrder getServers lookup lookupService resolve resolve4 resolve6 resolveAny resolveCaa
      resolveCname resolveMx resolveNaptr resolveNs resolvePtr Resolver resolveSoa resolveSrv resolveTlsa resolveTxt
      reverse setDefaultResultOrder setServers`,
  },
  domain: { simulated: '_stack active', refused: 'create createDomain Domain' },
  events: {
    harmless: `
      addAbortListener captureRejections captureRejectionSymbol defaultMaxListeners errorMonitor EventEmitter
      EventEmitterAsyncResource getEventListeners getMaxListeners init kMaxEventTargetListeners
      kMaxEventTargetListenersWarned listenerCount on once setMaxListeners usingDomains`,
  },
  ffi: {
    harmless: 'suffix types',
    refused: `
      dlclose dlopen dlsym DynamicLibrary exportArrayBuffer exportArrayBufferView exportBuffer exportString
      getCurrentEventLoop getFloat32 getFloat64 getInt16 getInt32 getInt64 getInt8 getRawPointer getUint16 getUint32
      getUint64 getUint8 setFloat32 setFloat64 setInt16 setInt32 setInt64 setInt8 setUint16 setUint32 setUint64
      setUint8 toArrayBuffer toBuffer toString`,
  },
  fs: {
    simulated: `
      _toUnixTimestamp access accessSync appendFile appendFileSync chmod chmodSync chown chownSync close closeSync
      copyFile copyFileSync cp cpSync createReadStream createWriteStream Dir Dirent exists existsSync fchmod
      fchmodSync fchown fchownSync fdatasync fdatasyncSync FileReadStream FileWriteStream fstat fstatSync fsync
      fsyncSync ftruncate ftruncateSync futimes futimesSync glob globSync lchmod lchmodSync lchown lchownSync link
      linkSync lstat lstatSync lutimes lutimesSync mkdir mkdirSync mkdtemp mkdtempDisposableSync mkdtempSync mkstemp
      mkstempSync open openAsBlob openAsBlobSync opendir opendirSync openSync promises read readdir readdirSync
      readFile readFileSync readlink readlinkSync ReadStream readSync readv readvSync realpath realpathSync rename
      renameSync rm rmdir rmdirSync rmSync stat statfs statfsSync Stats statSync symlink symlinkSync truncate
      truncateSync unlink unlinkSync unwatchFile Utf8Stream utimes utimesSync watch watchFile write writeFile
      writeFileSync WriteStream writeSync writev writevSync`,
    harmless: 'constants',
  },
  'fs/promises': {
    simulated: `
      access appendFile chmod chown copyFile cp glob lchmod lchown link lstat lutimes mkdir mkdtemp
      mkdtempDisposable mkstemp open opendir readdir readFile readlink realpath rename rm rmdir stat statfs symlink
      truncate unlink utimes watch writeFile`,
    harmless: 'constants',
  },
  http: {
    simulated: `
      _connectionListener Agent ClientRequest createServer get globalAgent OutgoingMessage request Server
      ServerResponse WebSocket`,
    harmless: `
      CloseEvent IncomingMessage isValidHeaderName isValidHeaderValue maxHeaderSize MessageEvent METHODS
      setMaxIdleHTTPParsers STATUS_CODES validateHeaderName validateHeaderValue websocketMask websocketUnmask`,
    refused: 'setGlobalProxyFromEnv',
  },
  http2: {
    simulated: `
      connect createSecureServer createServer getDefaultSettings getPackedSettings getUnpackedSettings
      Http2ServerRequest Http2ServerResponse performServerHandshake`,
    harmless: 'constants sensitiveHeaders',
  },
  https: { simulated: 'Agent createServer get globalAgent request Server' },
  inspector: {
    simulated: 'url',
    harmless: 'console DOMStorage Network NetworkResources',
    refused: 'close open Session waitForDebugger',
  },
  module: {
    simulated: `
      _cache _extensions _findPath _load _nodeModulePaths _pathCache _resolveFilename _resolveLookupPaths
      createRequire enableCompileCache findPackageJSON findSourceMap flushCompileCache getCompileCacheDir
      getSourceMapsSupport globalPaths Module register registerHooks runMain setSourceMapsSupport
      syncBuiltinESMExports wrap wrapper`,
    harmless: 'builtinModules constants isBuiltin SourceMap stripTypeScriptTypes',
    refused: '_initPaths _preloadModules _readPackage _stat',
  },
  net: {
    simulated: `
      connect createConnection createServer getDefaultAutoSelectFamily getDefaultAutoSelectFamilyAttemptTimeout
      Server setDefaultAutoSelectFamily setDefaultAutoSelectFamilyAttemptTimeout Socket Stream`,
    harmless: '_normalizeArgs BlockList isIP isIPv4 isIPv6 SocketAddress',
    refused: '_createServerHandle _TransferredBoundSocket BoundSocket',
  },
  os: {
    simulated: `
      availableParallelism cpus freemem getPriority homedir hostname loadavg networkInterfaces release setPriority
      tmpdir totalmem uptime userInfo version`,
    harmless: 'arch constants devNull endianness machine platform type',
  },
  path: {
    harmless: `
      _makeLong basename delimiter dirname extname format isAbsolute join matchesGlob normalize parse posix relative
      resolve sep toNamespacedPath win32`,
  },
  perf_hooks: {
    simulated: `
      createHistogram createSlidingWindowHistogram eventLoopUtilization importHistogram monitorEventLoopDelay
      performance Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
      PerformanceObserverEntryList PerformanceResourceTiming timerify`,
    harmless: 'constants',
  },
  process: {
    simulated: `
      _channel _disconnect _eval _events _eventsCount _exiting _fatalException _getActiveHandles _getActiveRequests
      _handleQueue _kill _maxListeners _pendingMessage _preload_modules _print_eval _rawDebug _send abort
      addUncaughtExceptionCaptureCallback argv argv0 availableMemory binding channel chdir connected
      constrainedMemory cpuUsage cwd debugPort disconnect domain emitWarning env execArgv execPath exit exitCode
      finalization getActiveResourcesInfo getBuiltinModule getegid geteuid getgid getgroups getuid
      hasUncaughtExceptionCaptureCallback hrtime initgroups kill loadEnvFile mainModule memoryUsage moduleLoadList
      nextTick noDeprecation noProcessWarnings openStdin pid ppid reallyExit ref report resourceUsage send setegid
      seteuid setgid setgroups setSourceMapsEnabled setuid setUncaughtExceptionCaptureCallback sourceMapsEnabled
      stderr stdin stdout threadCpuUsage throwDeprecation title traceDeprecation traceProcessWarnings umask unref
      uptime`,
    harmless: 'allowedNodeEnvironmentFlags arch config features platform release version versions',
    refused: `
      _debugEnd _debugProcess _linkedBinding _startProfilerIdleNotifier _stopProfilerIdleNotifier _tickCallback
      dlopen execve`,
  },
  punycode: { harmless: 'decode encode toASCII toUnicode ucs2 version' },
  querystring: { harmless: 'decode encode escape parse stringify unescape unescapeBuffer' },
  readline: {
    simulated: 'createInterface promises',
    harmless: 'clearLine clearScreenDown cursorTo emitKeypressEvents Interface moveCursor',
  },
  'readline/promises': { simulated: 'createInterface', harmless: 'Interface Readline' },
  repl: { refused: '_builtinLibs builtinModules isValidSyntax Recoverable REPLServer start writer' },
  sea: { harmless: 'isSea', refused: 'getAsset getAssetAsBlob getAssetKeys getRawAsset' },
  sqlite: { simulated: 'constants Database DatabaseSync Statement StatementSync', refused: 'backup Session' },
  stream: {
    harmless: `
      _isArrayBufferView _isUint8Array _uint8ArrayToBuffer addAbortSignal compose destroy Duplex duplexPair finished
      getDefaultHighWaterMark isDestroyed isDisturbed isErrored isReadable isWritable PassThrough pipeline promises
      Readable setDefaultHighWaterMark Stream Transform Writable`,
  },
  'stream/consumers': { harmless: 'arrayBuffer blob buffer bytes json text' },
  'stream/promises': { harmless: 'finished pipeline' },
  'stream/web': {
    simulated: 'CompressionStream DecompressionStream',
    harmless: `
      ByteLengthQueuingStrategy CountQueuingStrategy ReadableByteStreamController ReadableStream
      ReadableStreamBYOBReader ReadableStreamBYOBRequest ReadableStreamDefaultController ReadableStreamDefaultReader
      ReadableStreamTee TextDecoderStream TextEncoderStream TransformStream TransformStreamDefaultController
      WritableStream WritableStreamDefaultController WritableStreamDefaultWriter`,
  },
  string_decoder: { harmless: 'StringDecoder' },
  test: {
    simulated: `
      after afterEach assert before beforeEach describe expectFailure getTestContext it mock only skip snapshot
      suite test todo`,
    refused: 'run',
  },
  'test/reporters': { harmless: 'dot junit lcov spec tap' },
  timers: { simulated: 'clearImmediate clearInterval clearTimeout promises setImmediate setInterval setTimeout' },
  'timers/promises': { simulated: 'scheduler setImmediate setInterval setTimeout' },
  tls: {
    simulated: `
      connect createSecureContext createServer DEFAULT_CIPHERS DEFAULT_ECDH_CURVE DEFAULT_MAX_VERSION
      DEFAULT_MIN_VERSION getCACertificates SecureContext Server setDefaultCACertificates TLSSocket`,
    harmless: `
      checkServerIdentity convertALPNProtocols getCertificateCompressionAlgorithms getCiphers rootCertificates`,
  },
  trace_events: { refused: 'createTracing getEnabledCategories' },
  tty: { simulated: 'isatty', refused: 'ReadStream WriteStream' },
  url: {
    simulated: 'parse',
    harmless: `
      domainToASCII domainToUnicode fileURLToPath fileURLToPathBuffer format pathToFileURL resolve resolveObject Url
      URL URLPattern URLSearchParams urlToHttpOptions`,
  },
  util: {
    simulated: 'debounce debug debuglog deprecate setTraceSigInt throttle',
    harmless: `
      _errnoException _exceptionWithHostPort _extend aborted callbackify convertProcessSignalToExitCode diff format
      formatWithOptions getCallSites getSystemErrorMap getSystemErrorMessage getSystemErrorName inherits inspect
      isArray isDeepStrictEqual isPartialDeepStrictEqual markPromiseAsHandled MIMEParams MIMEType parseArgs parseEnv
      promisify stripVTControlCharacters styleText TextDecoder TextEncoder toUSVString transferableAbortController
      transferableAbortSignal types`,
  },
  'util/types': {
    harmless: `
      isAnyArrayBuffer isArgumentsObject isArrayBuffer isArrayBufferView isAsyncFunction isBigInt64Array
      isBigIntObject isBigUint64Array isBooleanObject isBoxedPrimitive isCryptoKey isDataView isDate isExternal
      isFloat16Array isFloat32Array isFloat64Array isGeneratorFunction isGeneratorObject isInt16Array isInt32Array
      isInt8Array isKeyObject isMap isMapIterator isModuleNamespaceObject isNativeError isNumberObject isPromise
      isProxy isRegExp isSet isSetIterator isSharedArrayBuffer isStringObject isSymbolObject isTypedArray
      isUint16Array isUint32Array isUint8Array isUint8ClampedArray isWeakMap isWeakSet`,
  },
  v8: {
    simulated: 'getHeapCodeStatistics getHeapSpaceStatistics getHeapStatistics promiseHooks startupSnapshot',
    harmless: `
      cachedDataVersionTag DefaultDeserializer DefaultSerializer deserialize Deserializer
      isStringOneByteRepresentation serialize Serializer`,
    refused: `
      GCProfiler getCppHeapStatistics getHeapSnapshot queryObjects setFlagsFromString setHeapProfileNearHeapLimit
      setHeapSnapshotNearHeapLimit startCpuProfile startHeapProfile stopCoverage takeCoverage writeHeapSnapshot`,
  },
  vm: {
    simulated: 'createContext createScript runInContext runInNewContext runInThisContext Script',
    harmless: 'compileFunction constants isContext',
    refused: 'measureMemory',
  },
  wasi: { refused: 'WASI' },
  worker_threads: {
    simulated: `
      BroadcastChannel getEnvironmentData isInternalThread isMainThread isMarkedAsUntransferable markAsUncloneable
      markAsUntransferable MessageChannel MessagePort parentPort receiveMessageOnPort resourceLimits
      setEnvironmentData threadId threadName Worker workerData`,
    refused: 'locks moveMessagePortToContext postMessageToThread',
  },
  zlib: {
    simulated: `
      brotliCompress BrotliCompress brotliCompressSync brotliDecompress BrotliDecompress brotliDecompressSync
      createBrotliCompress createBrotliDecompress createDeflate createDeflateRaw createGunzip createGzip
      createInflate createInflateRaw createUnzip createZipArchive createZipArchiveSync createZstdCompress
      createZstdDecompress deflate Deflate deflateRaw DeflateRaw deflateRawSync deflateSync getMaxZipContentSize
      gunzip Gunzip gunzipSync gzip Gzip gzipSync inflate Inflate inflateRaw InflateRaw inflateRawSync inflateSync
      setMaxZipContentSize unzip Unzip unzipSync ZipBuffer ZipEntry ZipFile zipFiles ZSTD_btlazy2 ZSTD_btopt
      ZSTD_btultra ZSTD_btultra2 ZSTD_c_chainLog ZSTD_c_checksumFlag ZSTD_c_compressionLevel ZSTD_c_contentSizeFlag
      ZSTD_c_dictIDFlag ZSTD_c_enableLongDistanceMatching ZSTD_c_hashLog ZSTD_c_jobSize ZSTD_c_ldmBucketSizeLog
      ZSTD_c_ldmHashLog ZSTD_c_ldmHashRateLog ZSTD_c_ldmMinMatch ZSTD_c_minMatch ZSTD_c_nbWorkers ZSTD_c_overlapLog
      ZSTD_c_searchLog ZSTD_c_strategy ZSTD_c_targetLength ZSTD_c_windowLog ZSTD_d_windowLogMax ZSTD_dfast
      ZSTD_e_continue ZSTD_e_end ZSTD_e_flush ZSTD_error_checksum_wrong ZSTD_error_corruption_detected
      ZSTD_error_dictionary_corrupted ZSTD_error_dictionary_wrong ZSTD_error_dictionaryCreation_failed
      ZSTD_error_dstBuffer_null ZSTD_error_dstSize_tooSmall ZSTD_error_frameParameter_unsupported
      ZSTD_error_frameParameter_windowTooLarge ZSTD_error_GENERIC ZSTD_error_init_missing
      ZSTD_error_literals_headerWrong ZSTD_error_maxSymbolValue_tooLarge ZSTD_error_maxSymbolValue_tooSmall
      ZSTD_error_memory_allocation ZSTD_error_no_error ZSTD_error_noForwardProgress_destFull
      ZSTD_error_noForwardProgress_inputEmpty ZSTD_error_parameter_combination_unsupported
      ZSTD_error_parameter_outOfBound ZSTD_error_parameter_unsupported ZSTD_error_prefix_unknown
      ZSTD_error_srcSize_wrong ZSTD_error_stabilityCondition_notRespected ZSTD_error_stage_wrong
      ZSTD_error_tableLog_tooLarge ZSTD_error_version_unsupported ZSTD_error_workSpace_tooSmall ZSTD_fast
      ZSTD_greedy ZSTD_lazy ZSTD_lazy2 zstdCompress ZstdCompress zstdCompressSync zstdDecompress ZstdDecompress
      zstdDecompressSync`,
    harmless: 'codes constants crc32 crc32c',
  },
} satisfies Readonly<Record<string, Lists>>;

/** By the module's name, without `node:`. */
export const moduleLists: Readonly<Record<string, Lists>> = {
  ...lists,
  'assert/strict': lists.assert,
  'inspector/promises': lists.inspector,
  'path/posix': lists.path,
  'path/win32': lists.path,
  sys: lists.util,
};
