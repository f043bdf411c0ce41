await import(new URL('lib/plugin.ts', import.meta.url).href);
