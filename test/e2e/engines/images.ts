/** The images of the engines on the nodes of a test cluster. */
export const IMAGES: Record<string, string> = {
  postgresql: process.env.E2E_POSTGRES_IMAGE ?? 'docker.io/percona/percona-distribution-postgresql:17.12',
  mysql: process.env.E2E_MYSQL_IMAGE ?? 'docker.io/library/mysql:9.7',
  rabbitmq: process.env.E2E_RABBITMQ_IMAGE ?? 'docker.io/library/rabbitmq:4.3-management',
};
