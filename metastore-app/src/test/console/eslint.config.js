// Patterns are relative to metastore-app/src, where .ci/console runs ESLint.

import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  {
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    rules: {
      eqeqeq: 'error',
      'max-len': ['error', 130],
      'max-lines': ['error', 399],
      'no-eval': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
  {
    files: ['main/**'],
    languageOptions: { globals: globals.browser },
    rules: {
      'no-console': 'error',
      'no-restricted-syntax': [
        'error',
        {
          selector: 'Identifier[name=/^(innerHTML|outerHTML|insertAdjacentHTML)$/], TemplateElement[value.raw=/InnerHTML/]',
          message: 'Keys and values stay text.',
        },
      ],
    },
  },
  // Tests pass functions to the page.
  { files: ['test/**'], languageOptions: { globals: { ...globals.node, ...globals.browser } } },
];
