import { NGINX_PORT } from './nginx-options';
import { block } from './nginx-syntax';

// The ETag of nginx has only the time and the size of a file, which reproducible builds keep from version to version. So responses get the revision
// of the Deployment appended to it, and no Last-Modified. nginx compares only its own ETag, and can't change a header of a request. So it forwards a
// conditional request to itself, with the ETag of the file if the revision is its own.

export const VALIDATORS = [['ETag', '$etag'], ['Last-Modified', '""']];

/** An internal status that selects the named location. */
const REVALIDATE = 418;

/** The variables. A pod is called `<deployment>-<pod-template-hash>-<suffix>`; with any other host name, ETags are valid only for this process. */
export function revalidationMaps(deployment: string): string[] {
  const fileEtag = (header: string) => block(`map "$revision $http_${header}" $file_${header}`, [
    `default ${header === 'if_match' ? '$http_if_match' : '""'};`,
    '\'~^(\\S+) .*?"(?<file_tag>[0-9a-f-]+)@\\1"\' \'"$file_tag"\';',
  ]);
  return [
    ...block('map $hostname $revision', ['default $hostname-$pid;', `"~^${deployment}-(?<template_hash>[a-z0-9]+)-[a-z0-9]{5}$" $template_hash;`]),
    ...block('map $sent_http_etag $etag', ['default $sent_http_etag;', '\'~^"(?<file_tag>[0-9a-f-]+)"$\' \'"$file_tag@$revision"\';']),
    ...fileEtag('if_none_match'),
    ...fileEtag('if_match'),
    ...block('map "$http_x_revalidation:$http_if_none_match$http_if_match" $is_conditional', ['"~^:." 1;']),
  ];
}

/** The directives of the server. */
export function revalidation(): string[] {
  return [
    'if_modified_since off;',
    `error_page ${REVALIDATE} = @revalidate;`,
    ...block('if ($is_conditional)', [`return ${REVALIDATE};`]),
    ...block('location @revalidate', [
      `proxy_pass http://127.0.0.1:${NGINX_PORT}$request_uri;`,
      'proxy_http_version 1.1;',
      'proxy_max_temp_file_size 0;',
      // room for a long Content-Security-Policy
      'proxy_buffer_size 32k;',
      'proxy_buffers 4 32k;',
      'proxy_set_header X-Revalidation 1;',
      'proxy_set_header If-None-Match $file_if_none_match;',
      'proxy_set_header If-Match $file_if_match;',
      'proxy_set_header If-Modified-Since "";',
      'gzip off;',
      // the forwarded response is complete: an empty header keeps those of the server from being added again
      'add_header X-Revalidation "";',
    ]),
  ];
}
