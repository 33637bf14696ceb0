// npm run translated -- PAGE...: records that the Chinese twins of these English pages are up to date.
// npm run translated -- --check: fails if an English page has changed since it was recorded.
import { failOn, Failure } from './failure.ts';
import { REPOSITORY } from './folders.ts';
import { recordTranslations, staleTranslations } from './translations.ts';

const args = process.argv.slice(2);
try {
  if (args.join() === '--check') failOn(staleTranslations(REPOSITORY));
  else recordTranslations(REPOSITORY, args);
} catch (error) {
  if (!(error instanceof Failure)) throw error;
  console.error(error.message);
  process.exit(2);
}
