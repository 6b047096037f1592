module.exports = { apps: [{ name: 'directus', script: 'cli.js', args: ['start'], exec_mode: 'cluster', autorestart: false }] };
