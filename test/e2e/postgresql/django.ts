import { spawn } from 'node:child_process';
import { NAMESPACE, run, waitFor } from '../helpers/cluster';
import { uriOf } from './database-under-test';

/** A Python with the packages `django` and `psycopg`. */
export const DJANGO_PYTHON = process.env.E2E_DJANGO_PYTHON;

const PROGRAM = `
import json, sys
from django.conf import settings
from django.core.management import execute_from_command_line
settings.configure(DATABASES={'default': json.load(sys.stdin)}, SITE_ID=1, TIME_ZONE='Europe/Berlin', USE_TZ=False,
                   INSTALLED_APPS=['django.contrib.' + app for app in 'auth contenttypes flatpages postgres redirects sessions sites'.split()])
execute_from_command_line(sys.argv)`;

/** Runs a command of django-admin on this machine, as the owner of the shop's database, and returns its output. */
export async function djangoAdmin(...args: string[]): Promise<string> {
  const { username, password } = new URL(await uriOf('orders-db-orders'));
  const forward = spawn(process.env.KUBECTL ?? 'kubectl', ['--namespace', NAMESPACE, 'port-forward', 'service/orders-primary', ':5432']);
  let printed = '';
  forward.stdout.on('data', (chunk) => { printed += chunk; });
  try {
    const port = await waitFor('the forwarded port', 60, async () => /127\.0\.0\.1:(\d+)/.exec(printed)?.[1]);
    const database = { ENGINE: 'django.db.backends.postgresql', HOST: '127.0.0.1', PORT: port, NAME: 'orders', USER: username, PASSWORD: decodeURIComponent(password) };
    const { code, stdout, stderr } = await run(DJANGO_PYTHON!, ['-c', PROGRAM, ...args], { input: JSON.stringify(database), seconds: 300 });
    if (code !== 0) throw new Error(`django-admin ${args.join(' ')}: ${stderr}`);
    return stdout;
  } finally {
    forward.kill();
  }
}
