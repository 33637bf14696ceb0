import { execFile } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, join, posix } from 'node:path';
import { promisify } from 'node:util';
import { XMLParser } from 'fast-xml-parser';
import { BASE } from '../common/addresses.ts';
import { Failure } from './failure.ts';
import { filesBelow, write } from './files.ts';
import { REPOSITORY, SITE } from './folders.ts';

const OUTPUT = join(SITE, 'target/javadoc');
const OPTIONS = join(SITE, 'target/javadoc-options.txt');
const CLASS_PATH = 'target/javadoc-classpath.txt';
const SOURCES = 'src/main/java';
const STUBS = 'target/generated-sources/protobuf';

/** Documents the BOM's modules, but not their generated stubs, in one run of `javadoc`. Returns the folder. */
export async function buildJavadoc(): Promise<string> {
  const published = publishedModules();
  const modules = published.filter((module) => existsSync(join(REPOSITORY, module, SOURCES)));
  // The phase generates the gRPC stubs and lets Maven find modules in the checkout; the profile keeps it from compiling.
  const goals = ['compile', 'dependency:build-classpath', '-DincludeScope=compile', `-Dmdep.outputFile=${CLASS_PATH}`];
  await run('./mvnw', ['-q', '-B', '-Pprebuilt', '-pl', modules.join(','), '-am', ...goals]);
  const classPath = modules.flatMap((module) => read(`${module}/${CLASS_PATH}`).split(delimiter));
  const options = [
    ['-d', OUTPUT],
    ['-sourcepath', published.flatMap((module) => [`${module}/${SOURCES}`, `${module}/${STUBS}`]).join(delimiter)],
    ['-classpath', [...new Set(classPath)].join(delimiter)],
    ['-doctitle', 'Quorate API', '-windowtitle', 'Quorate API'],
    ['--add-stylesheet', join(SITE, 'build/javadoc.css')],
    ['--add-script', join(SITE, 'build/javadoc-theme.js')],
    ['-header', `<a href="${BASE}">The Quorate book</a>`],
    // Maven checks the comments when it builds the Javadoc jars.
    ['-quiet', '-notimestamp', '-Xdoclint:none', '-Xmaxerrs', '10', '-encoding', 'UTF-8'],
    modules.flatMap((module) => ['-group', pom(module).artifactId, packagesOf(module).join(':')]),
    modules.flatMap(packagesOf),
  ];
  rmSync(OUTPUT, { recursive: true, force: true });
  write(
    OPTIONS,
    options
      .flat()
      .map((option) => JSON.stringify(option))
      .join('\n'),
  );
  const jdk = (await run('./quorate', ['jdk'])).trim();
  await run(join(jdk, 'bin/javadoc'), [
    '-J-XX:TieredStopAtLevel=1',
    '-J-XX:+UseSerialGC',
    '-J-Duser.language=en',
    `@${OPTIONS}`,
  ]);
  return OUTPUT;
}

function publishedModules(): string[] {
  const managed: { artifactId: string }[] = pom('tools/bom').dependencyManagement.dependencies.dependency;
  const modules: string[] = pom('.').modules.module;
  return modules.filter((module) => managed.some(({ artifactId }) => artifactId === pom(module).artifactId));
}

function packagesOf(module: string): string[] {
  const excluded = [...exclusions('.'), ...exclusions(module)];
  const packages = filesBelow(join(REPOSITORY, module, SOURCES))
    .filter((file) => file.endsWith('.java') && !file.endsWith('package-info.java'))
    .map((file) => posix.dirname(file).replaceAll('/', '.'));
  return [...new Set(packages)].filter((name) => !excluded.some((pattern) => pattern.test(name)));
}

/** Reads `excludePackageNames` as maven-javadoc-plugin does: `*` is one name, or several at the beginning. */
function exclusions(module: string): RegExp[] {
  const [, list = ''] = /<excludePackageNames>([^<]*)</.exec(read(`${module}/pom.xml`)) ?? [];
  return (list.match(/[^\s:;,]+/g) ?? []).map(
    (name) => new RegExp(`^${name.replaceAll('.', '\\.').replace(/^\*/, '.+').replaceAll('*', '[^.]+')}$`),
  );
}

const read = (file: string) => readFileSync(join(REPOSITORY, file), 'utf8');
const pom = (module: string) => new XMLParser().parse(read(`${module}/pom.xml`)).project;

async function run(command: string, args: string[]): Promise<string> {
  try {
    return (await promisify(execFile)(command, args, { cwd: REPOSITORY })).stdout;
  } catch (error) {
    const { message, stdout } = error as Error & { stdout?: string };
    throw new Failure(`${message}${stdout ?? ''}\nJavadoc: failed, see above`);
  }
}
