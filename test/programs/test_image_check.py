import contextlib
import io
import os
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

import mysql
from cdk8s_patterns.engine import hooks, image_check
from cdk8s_patterns.engine.controller import controller, pods
from cdk8s_patterns.mysql import requirements as mysql_requirements
from cdk8s_patterns.postgresql import requirements as postgresql_requirements
from cdk8s_patterns.postgresql.member import start as postgresql_start

SENTENCE = 'the image lacks %s: use the default image, or add this to yours'
POSTGRES = {'bin/' + name: '' for name in postgresql_requirements.SERVER_PROGRAMS}


class WithImage(unittest.TestCase):
    def image(self, scripts):
        """Makes these shell scripts the only programs."""
        root = Path(mysql.entered(self, tempfile.TemporaryDirectory()))
        (root / 'bin').mkdir()
        for name, script in scripts.items():
            (root / name).write_text('#!/bin/sh\n' + script.replace('ROOT', str(root)))
            (root / name).chmod(0o755)
        mysql.entered(self, mock.patch.dict(os.environ, PATH=str(root)))
        return root

    def without(self, scripts, name):
        return self.image({other: script for other, script in scripts.items() if other != name})


class PostgresImage(WithImage):
    COMPLETE = {**POSTGRES, 'patroni': 'echo patroni 4.1.5', 'pgbackrest': ''}

    def lacking(self, root, uses_backups=True):
        return [one.replace('%s/' % root, '') for one in postgresql_requirements.lacking(str(root / 'bin'), uses_backups)]

    def test_is_accepted_if_it_is_complete(self):
        self.assertEqual([], self.lacking(self.image(self.COMPLETE)))
        self.assertEqual([], self.lacking(self.without(self.COMPLETE, 'pgbackrest'), uses_backups=False))

    def test_lacks_each_missing_program(self):
        for name in self.COMPLETE:
            self.assertEqual([name], self.lacking(self.without(self.COMPLETE, name)))

    def test_lacks_postgresql_once_if_the_folder_is_wrong(self):
        self.assertEqual(['PostgreSQL in bin (`programs` of the image)'], self.lacking(self.image({'patroni': 'echo patroni 10.0.0'}), False))

    def test_lacks_a_patroni_that_is_too_old_or_broken(self):
        for output in ('patroni 3.3.2', 'FATAL: Patroni requires psycopg2'):
            root = self.image({**self.COMPLETE, 'patroni': 'echo Traceback; echo %s >&2' % output})
            self.assertEqual(['a working Patroni 4 or newer (%s)' % output], self.lacking(root))

    def test_ends_a_member_before_it_touches_the_volume(self):
        root, start = self.without(self.COMPLETE, 'patroni'), postgresql_start
        (root / 'volume').mkdir()
        with mock.patch.object(sys, 'argv', ['start.py', str(root / 'bin'), str(root / 'volume/pgdata'), str(root / 'patroni.yml')]), \
                mock.patch.multiple(start, signals=mock.DEFAULT, STARTED=str(root / 'started')), \
                mock.patch.object(image_check, 'TERMINATION_LOG', root / 'log'), self.assertRaisesRegex(SystemExit, SENTENCE % 'patroni'):
            start.main()
        self.assertEqual(SENTENCE % 'patroni', (root / 'log').read_text())
        self.assertEqual([], os.listdir(root / 'volume'))


class MysqlImage(WithImage):
    COMPLETE = {'mysqld': 'echo "plugin-dir    ROOT/bin/"', 'mysql': '', 'find': '', 'grep': '',
                'bin/group_replication.so': '', 'bin/mysql_clone.so': ''}

    def test_is_accepted_if_it_is_complete_or_hides_the_folder_of_plugins(self):
        for scripts in (self.COMPLETE, {**self.COMPLETE, 'mysqld': 'exit 1'}):
            self.image(scripts)
            self.assertEqual([], mysql_requirements.lacking())

    def test_lacks_each_missing_program_and_plugin(self):
        for name in self.COMPLETE:
            self.without(self.COMPLETE, name)
            self.assertEqual([name.replace('bin/', 'the plugin ')], mysql_requirements.lacking())


class Report(unittest.TestCase):
    ENDED = {'terminated': {'message': SENTENCE % 'patroni' + '\n'}}

    def state(self, kind, status, revision='new'):
        return pods.pod_state({'metadata': {'labels': {'controller-revision-hash': revision}}, 'status': {kind: [status]}}, 'new')

    def problems(self, states, own=()):
        engine = hooks.Engine('ns')
        engine.lacking_in_image = lambda want: list(own)
        with contextlib.redirect_stdout(io.StringIO()):
            return controller.Controller('want.json', 'ns', engine).image_problems({}, {'pods': dict(enumerate(states))})

    def test_is_the_same_in_every_phase_of_a_crash_loop_of_any_container(self):
        phases = [{'state': self.ENDED}, {'state': {'running': {}}, 'lastState': self.ENDED},
                  {'state': {'waiting': {'reason': 'CrashLoopBackOff'}}, 'lastState': self.ENDED}]
        states = [self.state(kind, phase) for kind in ('containerStatuses', 'initContainerStatuses') for phase in phases]
        self.assertEqual({'its image is incomplete'}, {state['stuck'] for state in states})
        self.assertEqual([hooks.Problem('ImageIncomplete', SENTENCE % 'patroni', True)], self.problems(states, own=['patroni']))
        for state in states:
            self.assertEqual(1, len(self.problems([state])))

    def test_holds_the_rolling_update_before_any_member_has_the_image(self):
        self.assertEqual([hooks.Problem('ImageIncomplete', SENTENCE % 'a, b', True)], self.problems([], own=['a', 'b']))

    def test_ignores_outdated_pods_ready_containers_and_other_messages(self):
        self.assertEqual([], self.problems([
            self.state('containerStatuses', {'state': self.ENDED}, 'old'),
            self.state('containerStatuses', {'ready': True, 'lastState': self.ENDED}),
            self.state('containerStatuses', {'state': {'terminated': {'message': 'BOOT FAILED'}}})]))
