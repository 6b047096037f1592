version: 0.1
storage:
  delete: { enabled: true }
http:
  addr: :5000
  draintimeout: 20s
  debug:
    addr: :5001
    prometheus: { enabled: true, path: /metrics }
auth:
  htpasswd: { realm: acme, path: /auth/htpasswd }
