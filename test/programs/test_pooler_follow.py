"""follow.sh of the pooler, with scripted sessions in the place of psql, and a record in the place of signals."""
import os
import pathlib
import socket
import subprocess
import tempfile
import time
import unittest

FOLLOW = pathlib.Path(__file__).parents[2] / 'lib/replicated/pooler/programs/follow.sh'
PSQL = r"""#!/bin/bash
case $* in
  *'show clients'*) printf 'link|0x1\napplication_name|id|1\nid|7\n\nlink|\nid|8\n' ;;
  *'select 1'*) . ./login ;;
  *--host=/tmp*) cat >> record ;;
  *) next=$(ls sessions | head -n 1); text=$(< "sessions/$next"); rm "sessions/$next"; echo "$text" ;;
esac
"""
# Each attempt takes 20 seconds, and the script ends after the last session.
SHELL = """
later() { SECONDS=$((SECONDS + 20)); [ -n "$(ls sessions)" ] || exit 0; }
kill() { case $1 in -USR1) echo pause ;; -USR2) echo resume ;; -TERM) builtin kill "$2" ;; [0-9]*) builtin kill "$1"; later ;; esac >> record; }
sleep() { if [ "$1" = 1 ]; then later; else command sleep "$1"; fi; }
. "$0"
"""
FIRST, SECOND = 'primary|first\nalive\n\nalive\nFATAL: terminating connection', 'primary|second\nalive'
REFUSED = 'psql: error: server is in hot standby mode'


def follow(*sessions, refuses=False, login='echo 1'):
    with tempfile.TemporaryDirectory() as name, socket.socket() as service:
        service.bind(('127.0.0.1', 0))
        if not refuses:
            service.listen()
        env = {'PATH': name + os.pathsep + os.environ['PATH'], 'PGHOST': '127.0.0.1', 'PGPORT': str(service.getsockname()[1])}
        folder = pathlib.Path(name)
        (folder / 'sessions').mkdir()
        for file, text in {'psql': PSQL, 'record': '', **{'sessions/%d' % i: text for i, text in enumerate(sessions)}}.items():
            (folder / file).write_text(text)
        (folder / 'login').write_text(login)
        (folder / 'psql').chmod(0o755)
        subprocess.run(['bash', '-c', SHELL, FOLLOW, 'pgbouncer', os.devnull], cwd=name, env=env, check=True, capture_output=True, timeout=60)
        return (folder / 'record').read_text().splitlines()


class Follow(unittest.TestCase):
    def test_pauses_only_between_two_primaries(self):
        for name, sessions, steps in (
            ('it never logs in', [REFUSED, REFUSED], []),
            ('the primary is lost', [REFUSED, FIRST, REFUSED, REFUSED], ['pause']),
            ('a false alarm disconnects no client', [FIRST, FIRST], ['pause', 'resume', 'pause']),
            ('a failover disconnects the clients of the old primary', [FIRST, REFUSED, SECOND], ['pause', 'resume', 'kill_client 7;', 'pause']),
            ('a pause ends without a primary too', [FIRST] + [REFUSED] * 5, ['pause', 'resume']),
        ):
            with self.subTest(name):
                self.assertEqual(steps, follow(*sessions))

    def test_resumes_two_seconds_later_if_the_service_still_refuses_connections(self):
        began = time.monotonic()
        self.assertIn('resume', follow(FIRST, SECOND, refuses=True))
        self.assertGreaterEqual(time.monotonic() - began, 2)

    def test_slow_logins_do_not_pile_up(self):
        steps = follow(FIRST, login='echo login >> record; sleep 1; echo answer >> record; echo 1')
        self.assertLessEqual(steps[:steps.index('answer')].count('login'), 5)

    def test_a_login_that_hangs_does_not_delay_the_resumption(self):
        steps = follow(FIRST, SECOND, login='if mkdir first; then sleep 5; echo timeout >> record; else echo 1; fi')
        self.assertEqual(['pause', 'resume'], steps[:2])

    def test_a_warning_at_each_login_changes_nothing(self):
        warning = 'WARNING:  database "postgres" has a collation version mismatch\nHINT:  Rebuild all objects\n'
        began = time.monotonic()
        steps = follow(warning + FIRST, warning + SECOND, login='sleep 0.3; echo WARNING >&2 && echo 1')
        self.assertEqual(follow(FIRST, SECOND), steps)
        self.assertLess(time.monotonic() - began, 40)
