import { stemmer } from 'stemmer';

const STOP_WORDS = new Set(
  `a about an and are as at be been between but by can could do does for from get happen happens how i if in into is it its
   me mean means my need of on or our should so than that the their then there these this to use used using
   was we what when where which who why will with work works would you your explain explained
   actually am did go goes going has have just people really say someone still`.split(/\s+/),
);
const HAN_STOP_WORDS =
  /什么时候|什么是|是什么|为什么|有什么|有哪些|怎么办|怎么样|是不是|能不能|什么|怎么|怎样|如何|为何|哪些|是否|应该|可以|还是|一个|请问|(?<!目)的|(?<![饱总求])和|(?<!参)与|[吗呢了]/g;
/** Everyday words for the same thing. The glossary has the synonyms of technical terms. */
const EQUIVALENTS: [RegExp, string][] = [
  [/\b(?:vs|versus|differences?|compared?)\b/gi, 'comparison'],
  [/\bconfigs?\b/gi, 'configuration'],
  [/\b2[- ]phase\b/gi, 'two-phase'],
  [/\bclusters?\b/gi, 'group'],
  [/\bk8s\b/gi, 'Kubernetes'],
  [/\bpostgres\b/gi, 'PostgreSQL'],
  [/\b(?:lose|loses|losing|lost)\b/gi, 'loss'],
  [/区别|差异|异同/g, '对比'],
  [/宕机|挂了|挂掉|故障(?=节点|实例)/g, '崩溃'],
];
/** Words that a query adds to its topic without narrowing it. */
const FILLER =
  /(?<!anti.)\b(?:patterns?|problems?|mechanism|tutorial|overview)\b|问题|解决|机制|原理|详解|介绍|方案|教程/gi;
const WORD = /\p{Script=Han}+|[\p{Script=Latin}\p{N}]+/gu;
const CAMEL_HUMP = /(?<=[a-z]{2})(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})/;

export const isHan = (text: string) => /\p{Script=Han}/u.test(text);
export const withoutFiller = (query: string) =>
  wordsOf(query.replace(FILLER, ' ')).length > 0 ? query.replace(FILLER, ' ') : query;
export const splitCamelCase = (text: string) => text.split(CAMEL_HUMP).join(' ');

/** Splits a text into words: runs of Latin letters and digits, and runs of Han characters, without stop words. */
function wordsOf(text: string): string[] {
  const plain = EQUIVALENTS.reduce((result, [words, word]) => result.replace(words, word), text.normalize('NFKC'));
  const words =
    plain
      .replace(/['’]s\b/g, '')
      .replace(HAN_STOP_WORDS, ' ')
      .match(WORD) ?? [];
  return words.filter((word) => !STOP_WORDS.has(word.toLowerCase()));
}

/**
 * Returns the terms that a text is searched by. Chinese has no spaces between words, so Han characters are cut into
 * overlapping pairs, which needs no dictionary. English words are stemmed.
 */
export function termsOf(text: string): string[] {
  return wordsOf(text).flatMap((word) => (isHan(word) ? pairs(word) : [stem(word)]));
}

/**
 * Returns the terms that a text is found by: also the parts of `camelCase`, `pre-vote` as one word, and the last
 * character of each Han run, which begins no pair and would be missed by a query of one character.
 */
export function indexTermsOf(text: string): string[] {
  const parts = wordsOf(text)
    .filter((word) => CAMEL_HUMP.test(word))
    .map(splitCamelCase);
  const joined = (text.match(/\b[a-z]+-[a-z]+\b/gi) ?? []).map((word) => word.replace('-', ''));
  const ends = text.match(/(?<=\p{Script=Han})\p{Script=Han}(?!\p{Script=Han})/gu) ?? [];
  return termsOf([text, ...parts, ...joined, ...ends].join(' '));
}

function pairs(run: string): string[] {
  return run.length === 1 ? [run] : Array.from({ length: run.length - 1 }, (_, index) => run.slice(index, index + 2));
}

/** Stems a word, after mapping British spellings to American ones. */
function stem(word: string): string {
  return stemmer(
    word
      .toLowerCase()
      .replace(/(?<=\w{4})is(?=e[ds]?$|ation|ab)/, 'iz')
      .replace(/(?<=\w{4})our/, 'or'),
  );
}
