// How the API reference writes names, types and signatures in each language.

const PYTHON_KEYWORDS = ['as', 'class', 'except', 'for', 'from', 'global', 'import', 'in', 'is', 'lambda', 'pass', 'with'];
const PYTHON_TYPES = { string: 'str', number: 'int or float', boolean: 'bool', any: 'Any', json: 'Mapping', date: 'datetime' };

function snakeCase(name) {
  const words = name.replace(/([a-z\d])([A-Z])/g, '$1_$2').replace(/([A-Z])([A-Z][a-z])/g, '$1_$2').toLowerCase();
  return PYTHON_KEYWORDS.includes(words) ? `${words}_` : words;
}

export const LANGUAGES = {
  typescript: {
    title: 'TypeScript',
    name: (name) => name,
    primitive: (type) => type,
    list: (type) => `${type}[]`,
    map: (type) => `{ [name]: ${type} }`,
    parameter: ({ name, optional }, type) => `${name}${optional ? '?' : ''}: ${type}`,
    returns: ': ',
    create: 'new ',
  },
  python: {
    title: 'Python',
    name: snakeCase,
    primitive: (type) => PYTHON_TYPES[type],
    list: (type) => `Sequence\\[${type}\\]`,
    map: (type) => `Mapping\\[str, ${type}\\]`,
    // jsii turns the fields of a struct in the last position into keyword arguments
    parameter: ({ name, optional }, type, isLastStruct) => isLastStruct ? `\\*\\*${type}` : `${snakeCase(name)}: ${type}${optional ? ' = None' : ''}`,
    returns: ' -> ',
    create: '',
  },
};
