import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { before, test } from 'node:test';
import { buildPlayground, engineClassPath, jdkTool } from './build.ts';
import type { Command, Frame, View } from './engine/frames.ts';
import { REPOSITORY } from '../build/folders.ts';
import { readPages } from '../build/sources.ts';
import { storiesOfView } from '../build/stories.ts';
import { inBoth } from '../common/languages.ts';

const VIEWS = [
  { view: 'raft', actions: 'w1 w2 w3 w4 w5 c1 c2 c4 r1 r2 r4 r1 r2 r4 e3 e5 f1 f3 p12 p5 h h d40 d90', ticks: 12, seedCount: 20 },
  { view: 'transactions', actions: 'n1 n2 n3 l1 l2 l3 l2 i c r r', ticks: 3, seedCount: 20 },
  { view: 'resilience', actions: 's s s u u r b c l', ticks: 16, seedCount: 2 },
] as const;

let engine: typeof import('./target/engine.js');
let java: string;

before(async () => {
  await buildPlayground();
  engine = await import('./target/engine.js');
  java = await jdkTool('java');
});

function inJavaScript(view: View, commands: Command[]): string[] {
  engine.start(view);
  return commands.map(([name, first = '', second = '']) => engine.execute(name, first, second));
}

function assertSameOnTheJvm(view: View, commands: Command[]) {
  const input = commands.map(([name, first = '', second = '']) => `${name}\t${first}\t${second}\n`).join('');
  const options = ['-XX:TieredStopAtLevel=1', '-Dslf4j.internal.verbosity=ERROR', '-classpath', engineClassPath(), 'io.quorate.playground.Transcript', view];
  const expected = execFileSync(java, options, { input, encoding: 'utf8', maxBuffer: 1 << 28 }).trimEnd().split('\n');
  assert.equal(expected.length, commands.length);
  inJavaScript(view, commands).forEach((frame, index) => assert.equal(frame, expected[index], `command ${index}: ${commands[index]}`));
}

/** Returns the commands of a random run, with moves back and forth in time. */
function randomRun(seed: number, actions: string[], ticksMax: number): Command[] {
  let state = seed;
  const below = (bound: number) => (state = (state * 48271) % 0x7fffffff) % bound;
  const rounds = Array.from({ length: 40 }, (): Command[] => [
    ['act', actions[below(actions.length)]],
    ...Array<Command>(below(ticksMax)).fill(['advance']),
    [below(10) === 0 ? 'back' : 'step'],
  ]);
  return [['run', String(seed)], ...rounds.flat()];
}

const pages = readPages(REPOSITORY);
for (const { view, actions, ticks, seedCount } of VIEWS) {
  const stories = inBoth((language) => storiesOfView(pages, view, language));
  for (const id of Object.keys(stories.en)) {
    const opened = (): Frame<unknown> => JSON.parse(inJavaScript(view, [['story', id]]).join());

    test(`every frame of the story ${id} is identical on the JVM and in JavaScript`, () => {
      assertSameOnTheJvm(view, [['story', id], ...Array<Command>(opened().length).fill(['advance'])]);
    });

    test(`every stage of the story ${id} has a narration in both languages`, () => {
      assert.equal(stories.en[id]?.stages.length, opened().stages.length);
      assert.equal(stories.zh[id]?.stages.length, opened().stages.length);
    });
  }

  test(`the page of ${view} offers every story of the engine`, () => {
    const { error } = JSON.parse(inJavaScript(view, [['story', '']]).join());
    assert.equal(error.bound, Object.keys(stories.en).sort().join(', '));
  });

  test(`random runs of ${view} are identical on the JVM and in JavaScript`, { tags: ['extended'] }, () => {
    const seeds = Array.from({ length: seedCount }, (_, index) => 1 + index * 49_999_991);
    assertSameOnTheJvm(view, seeds.flatMap((seed) => randomRun(seed, actions.split(' '), ticks)));
  });

  test(`malformed links to ${view} give identical errors on the JVM and in JavaScript`, () => {
    const runs = ['x', 't.', 't99999', 't9999999999', '"\\<b>', '脑裂', 't.'.repeat(3000)];
    assertSameOnTheJvm(view, [['run', '1e3'], ['run', '１'], ['story', '<b>'], ...runs.map((run): Command => ['run', '1', run])]);
  });
}
