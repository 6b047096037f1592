/** What an Ingress with TLS does with requests without TLS. */
export enum PlainHttp {
  /** Redirects them to HTTPS (`ssl-redirect`). */
  REDIRECT = 'redirect',
  /** Doesn't serve them: HTTPS only. */
  DENY = 'deny',
  /** Passes them to the app. */
  ALLOW = 'allow',
}
