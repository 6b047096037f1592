import { TOPICS } from '../api.mjs';
import { LANGUAGES } from '../languages.mjs';
import { PACKAGE, REPOSITORY, chapters } from '../manual.mjs';

const languages = Object.entries(LANGUAGES);

/** Shows the pages as GitHub does: `{{ … }}` is text, not a Vue template, and Mermaid blocks are diagrams. */
function likeGitHub({ renderer: { rules }, utils }) {
  for (const name of ['text', 'code_inline', 'code_block']) {
    const render = rules[name];
    rules[name] = (...args) => render(...args).replaceAll('{', '&#123;');
  }
  const { fence } = rules;
  rules.fence = (tokens, i, ...rest) =>
    tokens[i].info === 'mermaid' ? `<Diagram source="${utils.escapeHtml(tokens[i].content)}" />` : fence(tokens, i, ...rest);
}

export default {
  title: PACKAGE.name,
  description: PACKAGE.description,
  base: process.env.SITE_BASE ?? '/',
  srcDir: 'pages',
  srcExclude: ['public/**'],
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    html: false,
    attrs: { disable: true },
    // the anchors of GitHub, which the links in the pages use
    anchor: { slugify: (heading) => heading.toLowerCase().replace(/[^\p{L}\p{N} _-]/gu, '').replaceAll(' ', '-') },
    config: likeGitHub,
  },
  vite: { build: { chunkSizeWarningLimit: 4000 } },
  themeConfig: {
    nav: [
      { text: 'Manual', link: '/docs/tutorial/quickstart', activeMatch: '/docs/' },
      ...languages.map(([id, { title }]) => ({ text: `${title} API`, link: `/api/${id}/app`, activeMatch: `/api/${id}/` })),
    ],
    sidebar: {
      '/': chapters().map(({ title, pages }) => ({ text: title, collapsed: false, items: pages.map((page) => ({ text: page.title, link: `/${page.path}` })) })),
      ...Object.fromEntries(languages.map(([id]) => [`/api/${id}/`, Object.entries(TOPICS).map(([topic, text]) => ({ text, link: `/api/${id}/${topic}` }))])),
    },
    search: {
      provider: 'local',
      options: { detailedView: false, miniSearch: { searchOptions: { combineWith: 'AND', boostDocument: (id) => id.includes('/docs/') ? 2 : 1 } } },
    },
    socialLinks: [{ icon: 'github', link: REPOSITORY }],
  },
};
