/** The strict and stylistic rule sets of typescript-eslint, for oxlint.config.ts. */

import type { DummyRuleMap } from 'oxlint';

export const typescriptRules: DummyRuleMap = {
"no-var": "error", "prefer-rest-params": "error", "prefer-spread": "error", "typescript/ban-ts-comment": ["error", {"minimumDescriptionLength": 10}], "no-array-constructor": "error", "typescript/no-duplicate-enum-values": "error", "typescript/no-dynamic-delete": "error", "typescript/no-empty-object-type": "error", "typescript/no-explicit-any": "error", "typescript/no-extra-non-null-assertion": "error", "typescript/no-extraneous-class": "error", "typescript/no-invalid-void-type": "error", "typescript/no-misused-new": "error", "typescript/no-namespace": "error", "typescript/no-non-null-asserted-nullish-coalescing": "error", "typescript/no-non-null-asserted-optional-chain": "error", "typescript/no-non-null-assertion": "error", "typescript/no-require-imports": "error", "typescript/no-this-alias": "error", "typescript/no-unnecessary-type-constraint": "error", "typescript/no-unsafe-declaration-merging": "error", "typescript/no-unsafe-function-type": "error", "no-unused-expressions": "error", "no-useless-constructor": "error", "typescript/no-wrapper-object-types": "error", "typescript/prefer-as-const": "error", "typescript/prefer-literal-enum-member": "error", "typescript/prefer-namespace-keyword": "error", "typescript/triple-slash-reference": "error", "typescript/unified-signatures": "error", "typescript/adjacent-overload-signatures": "error", "typescript/array-type": "error", "typescript/ban-tslint-comment": "error", "typescript/class-literal-property-style": "error", "typescript/consistent-generic-constructors": "error", "typescript/consistent-indexed-object-style": "error", "typescript/consistent-type-assertions": "error", "typescript/no-confusing-non-null-assertion": "error", "no-empty-function": "error", "typescript/no-inferrable-types": "error", "typescript/prefer-for-of": "error", "typescript/prefer-function-type": "error",

// These need types.
    "typescript/await-thenable": "error",
    "typescript/consistent-type-exports": "error",
    "typescript/dot-notation": "error",
    "typescript/no-array-delete": "error",
    "typescript/no-base-to-string": "error",
    "typescript/no-confusing-void-expression": [
      "error",
      { "ignoreArrowShorthand": true
      }
    ],
    "typescript/no-deprecated": "error",
    "typescript/no-duplicate-type-constituents": "error",
    "typescript/no-floating-promises": "error",
    "typescript/no-for-in-array": "error",
    "typescript/no-generated-empty-object-type": "error",
    "typescript/no-implied-eval": "error",
    "typescript/no-meaningless-void-operator": "error",
    "typescript/no-misused-promises": "error",
    "typescript/no-misused-spread": "error",
    "typescript/no-mixed-enums": "error",
    "typescript/no-redundant-type-constituents": "error",
    "typescript/no-unnecessary-boolean-literal-compare": "error",
    "typescript/no-unnecessary-condition": [
      "error",
      { "allowConstantLoopConditions": "only-allowed-literals"
      }
    ],
    "typescript/no-unnecessary-template-expression": "error",
    "typescript/no-unnecessary-type-arguments": "error",
    "typescript/no-unnecessary-type-assertion": "error",
    "typescript/no-unnecessary-type-conversion": "error",
    "typescript/no-unnecessary-type-parameters": "error",
    "typescript/no-unsafe-argument": "error",
    "typescript/no-unsafe-assignment": "error",
    "typescript/no-unsafe-call": "error",
    "typescript/no-unsafe-class-instance-assignment": "error",
    "typescript/no-unsafe-enum-assignment": "error",
    "typescript/no-unsafe-enum-comparison": "error",
    "typescript/no-unsafe-member-access": "error",
    "typescript/no-unsafe-return": "error",
    "typescript/no-unsafe-unary-minus": "error",
    "typescript/no-useless-default-assignment": "error",
    "typescript/only-throw-error": "error",
    "typescript/prefer-find": "error",
    "typescript/prefer-includes": "error",
    "typescript/prefer-nullish-coalescing": "error",
    "typescript/prefer-optional-chain": "error",
    "typescript/prefer-promise-reject-errors": "error",
    "typescript/prefer-reduce-type-parameter": "error",
    "typescript/prefer-regexp-exec": "error",
    "typescript/prefer-return-this-type": "error",
    "typescript/prefer-string-starts-ends-with": "error",
    "typescript/related-getter-setter-pairs": "error",
    "typescript/restrict-plus-operands": [
      "error",
      { "allowAny": false,
        "allowBoolean": false,
        "allowNullish": false,
        "allowNumberAndString": false,
        "allowRegExp": false
      }
    ],
    "typescript/restrict-template-expressions": [
      "error",
      { "allowNumber": true,
        "allowBoolean": true
      }
    ],
    "typescript/return-await": ["error", "error-handling-correctness-only"],
    "typescript/switch-exhaustiveness-check": [
      "error",
      { "considerDefaultExhaustiveForUnions": true
      }
    ],
    "typescript/use-unknown-in-catch-callback-variable": "error",
    // `as T` after a bounds check that the compiler can't see is allowed; `!` is not.
    "typescript/non-nullable-type-assertion-style": "off",
    // An `async` method without `await` turns what it throws into a rejection, which is what its interface says.
    "typescript/require-await": "off",
    // Objects here are records of closures; in classes protocols call each other's methods by name.
    "typescript/unbound-method": "off"
};
