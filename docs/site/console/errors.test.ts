import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { REPOSITORY } from '../build/folders.ts';

const CONSOLE = join(REPOSITORY, 'core/src/main/resources/META-INF/quorate/console');

test('every phrase that the console translates is part of a message of the server', async () => {
  const { errors } = await import(join(CONSOLE, 'zh-errors.js'));
  const { en } = await import(join(CONSOLE, 'en.js'));
  const literals = ['core', 'saga']
    .map((module) => join(REPOSITORY, module, 'src/main/java'))
    .flatMap((root) => readdirSync(root, { recursive: true, encoding: 'utf8' }).map((file) => join(root, file)))
    .filter((file) => file.endsWith('.java'))
    .flatMap((file) => readFileSync(file, 'utf8').match(/"(?:[^"\\\n]|\\.)*"/g) ?? []);

  const phrases = [en.hidden, ...Object.keys(errors), ...Object.keys(en.errors)];
  const missing = phrases.filter((phrase) => !literals.some((text) => text.includes(phrase)));
  assert.deepEqual(missing, []);
});
