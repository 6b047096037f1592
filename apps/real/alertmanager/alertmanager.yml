templates: [/etc/alertmanager/*.tmpl]
route:
  receiver: mail
  group_by: [alertname]
receivers:
  - name: mail
    email_configs:
      - to: oncall@example.com
        from: alerts@example.com
        smarthost: mail.example.com:587
        auth_username: alerts
        auth_password_file: /bindings/mail/password
        headers: { Subject: '{{ template "acme.subject" . }}' }
