import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  {
    languageOptions: {globals: globals.browser},
    // `({unwanted, ...rest})` is how a field is left out.
    rules: {'no-unused-vars': ['error', {ignoreRestSiblings: true}]},
  },
  // It replaces control characters by escapes.
  {files: ['messages.js'], rules: {'no-control-regex': 'off'}},
];
