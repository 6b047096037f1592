import js from '@eslint/js';
import stylistic from '@stylistic/eslint-plugin';
import jsdoc from 'eslint-plugin-jsdoc';
import globals from 'globals';
import tseslint from 'typescript-eslint';
import documented from './test/lint/documented.mjs';

export default tseslint.config(
  { ignores: ['build/', 'dist/', 'packages/', '.ci/work/', 'imports/', 'docs/site/pages/', 'docs/site/.vitepress/{.temp,cache,dist}/'] },
  js.configs.recommended,
  ...tseslint.configs.recommended,
  stylistic.configs.customize({ indent: 2, quotes: 'single', semi: true, braceStyle: '1tbs', arrowParens: true }),
  {
    plugins: { jsdoc },
    rules: {
      // the shape of what comes from outside, such as manifests, is `any`
      '@typescript-eslint/no-explicit-any': 'off',
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_', ignoreRestSiblings: true, ignoreUsingDeclarations: true }],
      'no-restricted-syntax': ['error', {
        selector: 'ExpressionStatement > CallExpression[callee.object.name="fc"][callee.property.name="assert"]',
        message: 'Await it, or the test passes before its property is checked.',
      }],
      'eqeqeq': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
      '@stylistic/max-len': ['error', { code: 150, ignoreStrings: true, ignoreTemplateLiterals: true, ignoreRegExpLiterals: true, ignoreUrls: true }],
      '@stylistic/max-statements-per-line': ['error', { max: 2 }],
      '@stylistic/list-style': 'off',
      '@stylistic/multiline-ternary': 'off',
      '@stylistic/indent-binary-ops': 'off',
      '@stylistic/operator-linebreak': ['error', 'before', { overrides: { '=': 'after' } }],
      '@stylistic/quotes': ['error', 'single', { avoidEscape: true, allowTemplateLiterals: 'avoidEscape' }],
      'jsdoc/check-alignment': 'error',
      'jsdoc/check-tag-names': 'error',
      'jsdoc/empty-tags': 'error',
      'jsdoc/no-types': 'error',
    },
  },
  {
    files: ['lib/**/*.ts'],
    plugins: { local: { rules: { documented } } },
    rules: {
      'local/documented': 'error',
      '@typescript-eslint/no-restricted-imports': ['error', {
        paths: [{ name: 'cdk8s-plus-28', allowTypeImports: true, message: 'It is slow to load: use Kube, quantity() and intOrString().' }],
      }],
    },
  },
  { files: ['test/e2e/**'], rules: { 'no-useless-assignment': 'off', 'preserve-caught-error': 'off' } },
  { files: ['**/*.{js,cjs,mjs}'], languageOptions: { globals: globals.node } },
  { files: ['apps/*/frontend/**/*.js', 'docs/site/site.test.mjs', 'docs/site/.vitepress/theme/*.mjs'], languageOptions: { globals: globals.browser } },
  {
    files: ['**/*.{js,cjs}'],
    rules: { '@typescript-eslint/no-require-imports': 'off' },
  },
);
