// Captures each story's decisive frame into docs/stories: npx tsx playground/pictures.ts. Needs a built site and a Chinese font.
import { join } from 'node:path';
import { REPOSITORY } from '../build/folders.ts';
import { readPages } from '../build/sources.ts';
import { storiesOfPage } from '../build/stories.ts';
import { LANGUAGES, localized } from '../common/languages.ts';
import { openSite } from '../test/browser.ts';

const WITHOUT_CONTROLS = '.VPNav, .VPLocalNav, .playback, .pg-controls { display: none !important }';

const site = await openSite();
try {
  for (const chapter of readPages(REPOSITORY).values()) {
    for (const language of LANGUAGES) {
      for (const id of Object.keys(storiesOfPage(chapter[language]))) {
        const { page, close } = await site.open(localized(chapter.route, language).slice(1));
        await page.addStyleTag({ content: WITHOUT_CONTROLS });
        const player = page.locator(`[data-story="${id}"]`);
        await player.scrollIntoViewIfNeeded();
        await player.locator('[data-next="restart"]').waitFor();
        const path = join(REPOSITORY, 'docs/stories', `${id}${language === 'zh' ? '.zh-CN' : ''}.png`);
        await player.locator('.board').screenshot({ path });
        await close();
      }
    }
  }
} finally {
  await site.close();
}
