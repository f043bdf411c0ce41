// A version that can't start. Releases up to 0.7.0 gave a crash with bars in its log line another class.
console.error('FATAL | storage | unknown format of the data');
process.exit(1);
