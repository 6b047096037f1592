/** MIME types, so that the image needs no `mime.types`. */
export const TYPES: { [type: string]: string } = {
  'text/html': 'html htm', 'text/css': 'css', 'text/javascript': 'js mjs cjs', 'text/plain': 'txt', 'text/xml': 'xml', 'text/markdown': 'md', 'text/csv': 'csv',
  'application/json': 'json map', 'application/manifest+json': 'webmanifest', 'application/wasm': 'wasm', 'application/pdf': 'pdf', 'application/zip': 'zip',
  'application/rss+xml': 'rss', 'application/atom+xml': 'atom',
  'image/svg+xml': 'svg', 'image/png': 'png', 'image/jpeg': 'jpg jpeg', 'image/gif': 'gif', 'image/webp': 'webp', 'image/avif': 'avif', 'image/x-icon': 'ico',
  'font/woff2': 'woff2', 'font/woff': 'woff', 'font/ttf': 'ttf', 'font/otf': 'otf',
  'video/mp4': 'mp4', 'video/webm': 'webm', 'audio/mpeg': 'mp3', 'audio/ogg': 'ogg oga opus',
  'audio/wav': 'wav', 'audio/mp4': 'm4a', 'audio/flac': 'flac', 'video/ogg': 'ogv', 'video/quicktime': 'mov', 'application/vnd.apple.mpegurl': 'm3u8',
  'application/dash+xml': 'mpd', 'text/vtt': 'vtt', 'text/calendar': 'ics', 'text/vcard': 'vcf', 'application/yaml': 'yaml yml', 'application/xhtml+xml': 'xhtml',
  'application/xslt+xml': 'xsl xslt', 'application/ld+json': 'jsonld', 'application/geo+json': 'geojson', 'application/gzip': 'gz', 'application/epub+zip': 'epub',
  'image/apng': 'apng', 'image/bmp': 'bmp', 'image/jxl': 'jxl', 'model/gltf+json': 'gltf', 'model/gltf-binary': 'glb',
};
/** Raster images and fonts are already compressed. */
export const COMPRESSED = ['text/css', 'text/javascript', 'text/plain', 'text/xml', 'text/csv', 'application/json', 'application/manifest+json', 'application/wasm',
  'application/rss+xml', 'application/atom+xml', 'image/svg+xml'];

/** Files without an extension that their specifications define as JSON. */
export const WELL_KNOWN_TYPES: { [path: string]: string } = Object.fromEntries(
  ['apple-app-site-association', 'matrix/client', 'matrix/server', 'oauth-authorization-server', 'openid-configuration', 'webauthn']
    .map((name) => [`/.well-known/${name}`, 'application/json']));
