contact_links:
  - name: Security vulnerability
    url: https://github.com/cdk8s-patterns/cdk8s-patterns/security/advisories/new
    about: Report it privately.
