// Runs the tests of the shared cluster in one process, and so in one browser.
import {readdirSync} from 'node:fs';
import {test} from 'node:test';
import {LONG} from './harness.js';

// Tests run in order, so this one keeps the others waiting, and the run from ending early.
let loaded;
const loading = new Promise(resolve => (loaded = resolve));
test('all test files load', () => loading);

// These hold the guarantees about permissions and stored content.
const QUICK = ['identity', 'objects', 'security'].map(name => `${name}.test.js`);
const all = readdirSync(new URL('.', import.meta.url)).filter(
  file => file.endsWith('.test.js') && file !== 'server.test.js',
);
const files = LONG ? all : QUICK;
for (const file of all.filter(one => !files.includes(one))) test(file, {skip: 'set CYX_LONG=1'}, () => {});
loaded(files.sort().reduce((earlier, file) => earlier.then(() => import(`./${file}`)), Promise.resolve()));
