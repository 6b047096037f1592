// Writes the API reference as Markdown, from the jsii assembly: node scripts/reference.mjs [.jsii|-] [typescript|python] > API.md
import { readFileSync } from 'node:fs';
import { LANGUAGES } from '../docs/site/languages.mjs';
import { typesByTopic } from '../docs/site/topics.mjs';

const { types, name: module } = JSON.parse(readFileSync(process.argv[2] === '-' ? 0 : process.argv[2] ?? '.jsii', 'utf8'));
const language = LANGUAGES[process.argv[3] ?? 'typescript'];
const EFFECTS = JSON.parse(readFileSync(new URL('../docs/prop-effects.json', import.meta.url), 'utf8'));

const isInPackage = (fqn) => fqn?.startsWith(`${module}.`);

/** A link to a heading, by the anchor that GitHub gives it. */
const link = (heading) => `[${heading}](#${heading.toLowerCase().replace(/[^\w -]/g, '').replaceAll(' ', '-')})`;
/** Escapes a `<` that would start an HTML tag, except in inline code. */
const escapeHtml = (text) => text.replace(/`[^`]*`|<(?=\w)/g, (piece) => piece === '<' ? '&lt;' : piece);
const inline = (text = '') => escapeHtml(text.replace(/\s*\n\s*/g, ' ').replace(/\|/g, '\\|').trim());
/** Restores the indentation of a leading code example, which jsii removes. */
const prose = (text) => escapeHtml(text.replace(/^(?=(new|const|import) |[A-Z]\w+\.\w+\()/, '    '));

function typeOf({ fqn, primitive, collection, union }) {
  if (collection !== undefined) {
    const inner = typeOf(collection.elementtype);
    return collection.kind === 'map' ? language.map(inner) : language.list(inner);
  }
  if (union !== undefined) {
    return union.types.map(typeOf).join(' or ');
  }
  const name = fqn?.split('.').at(-1);
  return name === undefined ? language.primitive(primitive) : isInPackage(fqn) ? link(name) : name;
}

function description({ summary, remarks, see, custom = {} } = {}) {
  return [summary, remarks, custom.throws && `Throws ${custom.throws}.`, see && `See ${see}`]
    .filter(Boolean).map(inlineAroundCode).join(' ');
}

/** Keeps the code blocks of a method's description, indented for its item in the list. */
function inlineAroundCode(text) {
  return text.split(/^(```\w+\n[\s\S]*?\n```)$/m).map((part, i) => i % 2 === 0 ? inline(part) : `\n${part}\n`.replaceAll('\n', '\n  ')).join('');
}

function inherited(type) {
  const parents = [type.base, ...type.interfaces ?? []].filter(isInPackage).map((fqn) => types[fqn]);
  return parents.flatMap((parent) => [...inherited(parent), ...parent.properties ?? []]);
}

function propertiesOf(type) {
  const own = new Map([...inherited(type), ...type.properties ?? []].map((property) => [property.name, property]));
  const inOrder = (a, b) => Number(a.optional ?? false) - Number(b.optional ?? false) || (a.name < b.name ? -1 : 1);
  return [...own.values()].filter(({ static: isStatic }) => !isStatic).sort(inOrder);
}

/** What a change of a prop does to a running installation. See docs/how-to/updates.md. */
function onChange(struct, name, { collection, fqn = collection?.elementtype.fqn }) {
  const effect = EFFECTS[`${struct.name}.${name}`];
  return effect && effect !== 'not determined' ? ` **On change:** ${effect}${types[fqn]?.datatype ? '. Its props can have other effects' : ''}.` : '';
}

function table(type, properties) {
  if (properties.length === 0) {
    return [];
  }
  const rows = type.datatype
    ? properties.map(({ name, type: of, optional, docs }) => `| \`${language.name(name)}\` | ${typeOf(of)} | ${description(docs)}${onChange(type, name, of)} | ${optional ? inline(docs?.default ?? '').replace(/^- /, '') : '**required**'} |`)
    : properties.map(({ name, type: of, docs }) => `| \`${language.name(name)}\` | ${typeOf(of)} | ${description(docs)} |`);
  return [type.datatype ? '| prop | type | description | default |\n|---|---|---|---|' : '| property | type | description |\n|---|---|---|', ...rows, ''];
}

const parametersOf = ({ parameters = [] }) => parameters
  .map((parameter, i) => language.parameter(parameter, typeOf(parameter.type), i === parameters.length - 1 && types[parameter.type.fqn]?.datatype))
  .join(', ');

function methodItems(type, methods) {
  const isStatic = (method) => Number(method.static ?? false);
  const inOrder = methods.toSorted((a, b) => isStatic(b) - isStatic(a) || (a.name < b.name ? -1 : 1));
  return inOrder.flatMap((method) => {
    const returns = method.returns === undefined ? '' : `${language.returns}${typeOf(method.returns.type)}`;
    return [`- **${method.static ? `${type.name}.` : ''}${language.name(method.name)}**(${parametersOf(method)})${returns}`, `  ${description(method.docs)}`.trimEnd()].filter((text) => text !== '');
  });
}

/** The properties, constants, methods and enum members of a type that pass a filter. */
function members(type) {
  const { properties = [], methods = [], members: values = [] } = type;
  const constants = properties.filter((property) => property.static);
  return [
    ...table(type, propertiesOf(type)),
    ...constants.map(({ name, docs }) => `- **${type.name}.${name}** ${description(docs)}`),
    ...methodItems(type, methods),
    ...values.map(({ name, docs }) => `- \`${name}\` ${description(docs)}`),
  ];
}

function entry(type) {
  const { summary, remarks, see } = type.docs ?? {};
  const hasInitializer = type.kind === 'class' && type.initializer !== undefined && !type.abstract;
  const paragraphs = [
    summary && inline(summary).replace(/:\.$/, ':'),
    remarks && prose(remarks),
    see && `See ${see}`,
    hasInitializer && `\`${language.create}${type.name}\`(${parametersOf(type.initializer)})`,
    isInPackage(type.base) && `Extends ${link(types[type.base].name)}.`,
  ].filter(Boolean).flatMap((text) => [text, '']);
  return [`### ${type.name}`, '', ...paragraphs, ...members(type), ''];
}

const topics = typesByTopic(types);
const lines = [
  '# API reference', '',
  ...topics.map(({ title, main }) => `- **${link(title)}**${main.length > 0 ? ': ' : ''}${main.map(link).join(', ')}`),
  '',
  ...topics.flatMap(({ title, types: own }) =>
    [`## ${title}`, '', own.map(({ name }) => link(name)).join(' · '), '', ...own.flatMap(entry)]),
];
process.stdout.write(`${lines.join('\n').replace(/\n{3,}/g, '\n\n').trimEnd()}\n`);
