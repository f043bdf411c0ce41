/** Two rules for oxlint.config.ts. */
export default {
  meta: { name: 'clew' },
  rules: {
    // The built-in rule has no lookahead in its patterns.
    'no-restricted-imports': {
      meta: { schema: false },
      create: (context) => ({
        'ImportDeclaration, ExportAllDeclaration, ExportNamedDeclaration[source]'(node) {
          const [{ pattern, message }] = context.options;
          if (new RegExp(pattern).test(node.source.value)) context.report({ node, message });
        },
      }),
    },
    // As in ESLint: the options are selectors with their messages.
    'no-restricted-syntax': {
      meta: { schema: false },
      create: (context) =>
        Object.fromEntries(
          context.options.map(({ selector, message }) => [selector, (node) => context.report({ node, message })]),
        ),
    },
  },
};
