setInterval(() => {}, 1000);
process.on('SIGTERM', () => process.argv[2] === 'deaf' || setTimeout(() => process.exit(7), 300));
