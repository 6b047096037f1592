import { LANGUAGES } from '../languages.mjs';
import { PACKAGE, PARTS, PROJECT, REPOSITORY, urlOf } from '../manual.mjs';
import { TOPICS } from '../topics.mjs';

const languages = Object.entries(LANGUAGES);

const itemOf = (page) => ({ text: page.title, link: `/${urlOf(page)}` });
const itemsOf = ({ title, pages }) =>
  title ? [{ text: title, collapsed: true, items: pages.map(itemOf) }] : pages.map(itemOf);
const manualSidebar = [
  ...PARTS.map(({ index, groups }) => ({ ...itemOf(index), collapsed: false, items: groups.flatMap(itemsOf) })),
  ...itemsOf(PROJECT),
];
const apiSidebar = (language) => [{
  text: 'API reference',
  link: `/api/${language}/`,
  items: TOPICS.map(({ id, title }) => ({ text: title, link: `/api/${language}/${id}` })),
}];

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

/** Gives each cell the heading of its column, which a phone shows above the cell. */
function labelCells({ tokens }) {
  let headings, column;
  tokens.forEach((token, i) => {
    if (token.type === 'table_open') headings = [];
    if (token.type === 'tr_open') column = 0;
    if (token.type === 'th_open') headings.push(tokens[i + 1].children.map(({ content }) => content).join(''));
    if (token.type === 'td_open') token.attrSet('data-label', headings[column++]);
  });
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
    config: (markdown) => markdown.use(likeGitHub).core.ruler.push('label-cells', labelCells),
  },
  vite: { build: { chunkSizeWarningLimit: 4000 } },
  themeConfig: {
    nav: [
      { text: 'Manual', link: itemOf(PARTS[0].index).link, activeMatch: '/docs/' },
      ...languages.map(([id, { title }]) =>
        ({ text: `${title} API`, link: `/api/${id}/`, activeMatch: `/api/${id}/` })),
    ],
    sidebar: {
      '/': manualSidebar,
      ...Object.fromEntries(languages.map(([id]) => [`/api/${id}/`, apiSidebar(id)])),
    },
    search: {
      provider: 'local',
      options: { detailedView: false, miniSearch: { searchOptions: { combineWith: 'AND', boostDocument: (id) => id.includes('/docs/') ? 2 : 1 } } },
    },
    socialLinks: [{ icon: 'github', link: REPOSITORY }],
  },
};
