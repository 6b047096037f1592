import fcntl
import os
import pathlib
import re
import signal
import subprocess
import tempfile
import unittest

from cdk8s_patterns.engine import image_check
from programs import LIB

FOLDER = os.path.join(LIB, 'engines', 'rabbitmq', 'programs', 'member')


class StartProgram(unittest.TestCase):
    """The start program with directories of its own. It finds no cluster to join."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.member, self.data = (os.path.join(folder.name, name) for name in ('member', 'data'))
        os.mkdir(self.member)
        os.mkdir(self.data)
        for name in ('start.sh', 'broker.sh', 'settings.sh', 'rejoin.sh', 'permit.sh'):
            with open(os.path.join(FOLDER, name)) as program:
                text = program.read().replace('/etc/member-system', self.member)
                text = text.replace('/etc/member', self.member).replace('=/data', '=' + self.data)
                text = text.replace('/dev/termination-log', self.member + '/termination-log')
                text = text.replace('=/run/rabbitmq', '=' + folder.name).replace('=/dev/shm', '=' + folder.name)
            self.write(name, text)
        self.write('administrator', '')
        self.write('cookie', '')
        self.write('members', '0')
        for name in ('epmd', 'erl', 'rabbitmq-server', 'rabbitmqctl', 'rabbitmq-upgrade'):
            self.write(name, '#!/bin/sh\n')
            os.chmod(os.path.join(self.member, name), 0o755)

    def write(self, name, text):
        with open(os.path.join(self.member, name), 'w') as file:
            file.write(text)

    def start(self, password=''):
        environment = dict(os.environ, PATH=self.member + ':' + os.environ['PATH'], HOSTNAME='shop-1', DOMAIN='shop-headless', COOKIE='',
                           ADMINISTRATOR_PASSWORD=password)
        started = subprocess.Popen(['bash', os.path.join(self.member, 'start.sh')], stdout=subprocess.PIPE, universal_newlines=True, env=environment)
        self.addCleanup(started.stdout.close)
        self.addCleanup(started.kill)
        return started

    def exit_code_after(self, line, password=''):
        started = self.start(password)
        self.assertEqual(line + '\n', started.stdout.readline())
        started.send_signal(signal.SIGTERM)
        return started.wait(20)

    def test_names_all_missing_programs_and_leaves_the_volume_untouched(self):
        os.unlink(os.path.join(self.member, 'rabbitmqctl'))
        os.chmod(os.path.join(self.member, 'rabbitmq-upgrade'), 0o644)
        self.assertEqual(1, self.start().wait(20))
        self.assertEqual(image_check.message(['rabbitmqctl', 'rabbitmq-upgrade']) + '\n', pathlib.Path(self.member, 'termination-log').read_text())
        self.assertEqual([], os.listdir(self.data))

    def seed(self, name, *open_ports, command='seed'):
        """What the function `seed` prints for one of three members. An open port is written as '1:25672', an address as '1:dns'."""
        text = ''.join(pathlib.Path(self.member, file).read_text() for file in ('broker.sh', 'start.sh'))
        constants = ('EMPTY=', 'SERVER=', 'BOOTED=', 'MOST_MEMBERS=', 'PLACEMENT_SECONDS=')
        ports = ''.join(line + '\n' for line in text.splitlines() if line.startswith(constants))
        function = text[text.index('seed() {'):text.index('find_seed() {')]
        listening = 'is_listening() { [[ " %s " = *" ${1#shop-}:$2 "* ]]; }\n' % ' '.join(open_ports)
        listening += 'has_address() { is_listening "$1" dns; }\n'
        self.write('members', '3')
        script = 'set -eu; cluster=shop name=%s\n%s%s%s%s' % (name, ports, listening, function, command)
        return subprocess.run(['bash', '-c', script], check=True, capture_output=True, text=True).stdout.strip()

    def test_remains_empty_for_a_minute_while_an_older_member_has_no_address(self):
        command = 'may_join() { true; }; SECONDS=%d; accepts_seed shop-0 || echo waits'
        self.assertEqual('waits', self.seed('shop-2', '0:dns', command=command % 0))
        self.assertEqual('', self.seed('shop-2', '0:dns', command=command % 60))
        self.assertEqual('', self.seed('shop-2', '0:dns', '1:dns', command=command % 0))

    def test_joins_a_member_that_has_booted_or_bootstraps(self):
        self.assertEqual('shop-2', self.seed('shop-0', '1:25672', '2:25672', '2:15672'))
        self.assertEqual('shop-2', self.seed('shop-1', '0:25672', '2:25672', '2:15672'))
        self.assertEqual('shop-0', self.seed('shop-1', '0:25672', '0:4370', '2:4370'))
        self.assertEqual('', self.seed('shop-1', '0:25672', '2:4370'))
        self.assertEqual('', self.seed('shop-0', '1:25672', '2:4370'))

    def test_bootstraps_only_as_the_first_member_when_all_others_are_empty(self):
        self.assertEqual('shop-0', self.seed('shop-0', '1:4370', '2:4370'))
        self.assertEqual('', self.seed('shop-0', '1:4370'))
        self.assertEqual('', self.seed('shop-0', '1:4370', '2:4370', '2:25672'))
        self.assertEqual('', self.seed('shop-1', '0:4370', '2:4370'))

    def test_does_not_bootstrap_while_a_member_runs_that_is_not_declared(self):
        empty = ('1:4370', '2:4370')
        self.assertEqual('shop-4', self.seed('shop-0', *empty, '3:25672', '4:25672', '4:15672'))
        self.assertEqual('', self.seed('shop-0', *empty, '3:25672'))

    def test_bootstraps_beside_such_a_member_that_is_empty(self):
        self.assertEqual('shop-0', self.seed('shop-0', '1:4370', '2:4370', '3:4370', '3:dns'))

    def test_bootstraps_only_with_the_permission_of_the_controller(self):
        command = 'HOME=%s; . ~/permit.sh; %%s; if accepts_seed shop-0; then echo starts; fi' % self.member
        self.assertRegex(self.seed('shop-0', command=command % ':'), r'^waiting for the controller.*/may-bootstrap$')
        self.assertEqual('starts', self.seed('shop-0', command=command % 'touch ~/may-bootstrap'))

    def test_does_not_bootstrap_while_such_a_member_has_an_address_unless_any_name_has_one(self):
        empty = ('1:4370', '2:4370')
        self.assertEqual('', self.seed('shop-0', *empty, '4:dns'))
        self.assertEqual('shop-0', self.seed('shop-0', *empty, *('%d:dns' % number for number in range(8))))

    def test_looks_for_every_member_that_a_cluster_can_have(self):
        facts = pathlib.Path(LIB, 'engines', 'cluster-facts.ts').read_text()
        last = int(re.search(r'MOST_MEMBERS = (\d+)', facts)[1]) - 1
        self.assertEqual('', self.seed('shop-0', '1:4370', '2:4370', '%d:25672' % last))

    def may_join(self, cli, before=':'):
        """Returns the output of two attempts, with a script in place of the CLI."""
        self.write('rabbitmqctl', '#!/bin/sh\n' + cli)
        self.write('cookie', 'mounted')
        script = ('set -eu; . ./broker.sh; . ./rejoin.sh; REJOIN_PAUSE_SECONDS=0; %s; '
                  'if may_join shop-0 || may_join shop-0; then echo joins; fi' % before)
        environment = dict(PATH=self.member + ':' + os.environ['PATH'], HOSTNAME='shop-1', DOMAIN='shop-headless', RABBITMQ_NODENAME='rabbit@shop-1')
        return subprocess.run(['bash', '-c', script], cwd=self.member, env=environment, check=True, capture_output=True, text=True).stdout

    def test_asks_the_seed_with_the_mounted_cookie_whether_it_is_safe_to_join(self):
        self.assertEqual('joins\n', self.may_join('[ "$2 $(cat ~/.erlang.cookie)" = "rabbit@shop-0.shop-headless mounted" ] && echo safe'))

    def test_waits_for_any_other_response_and_says_why_once(self):
        for cli, reason in (('echo queue safe', 'queue safe'), ('', 'no response from shop-0: '),
                            ('echo safe; echo down >&2; exit 69', 'no response from shop-0: down')):
            self.assertRegex(self.may_join(cli), r'\Awaiting for the other replicas \(%s\).* -- touch \S+/force-join\n\Z' % reason)

    def test_joins_when_it_is_forced_to(self):
        self.assertEqual('joins\n', self.may_join('exit 69', 'touch ~/force-join'))

    def test_exits_on_sigterm_while_it_looks_for_a_cluster(self):
        self.assertEqual(0, self.exit_code_after('the volume is empty: looking for a member to join'))

    def test_exits_on_sigterm_while_it_waits_for_the_lock_of_the_previous_pod(self):
        with open(os.path.join(self.data, 'lock'), 'w') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertEqual(0, self.exit_code_after('the previous pod is still running: waiting for it to stop'))

    def test_keeps_the_previous_password_instead_of_an_invalid_one_after_a_restart(self):
        for password, used in (('first\n', 'first\n'), ('second', 'second'), ('', 'second'), ('third\n', 'second')):
            self.exit_code_after('the volume is empty: looking for a member to join', password)
            self.assertEqual(used, pathlib.Path(self.data, '../system-passwords/administrator').read_text())
