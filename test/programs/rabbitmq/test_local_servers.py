"""The members' scripts on real servers, whose internal functions their Erlang calls. The tests share one cluster, and leave it whole."""
import base64
import contextlib
import gzip
import json
import os
import subprocess
import time
import unittest
from unittest import mock

from cdk8s_patterns.rabbitmq.backup import definitions
from cdk8s_patterns.rabbitmq.controller import engine
from local_servers import KUBECTL, TIMEOUT_SECONDS, documented, eventually, kill
from rabbitmq.amqp import Publisher
from rabbitmq.local_broker import PROGRAMS, Broker, Member

MIB = 2**20
FRAMES_IN_MIB = 16
LOCAL = {'x-queue-leader-locator': 'client-local'}
# Longer than the hook needs to stop a member that it doesn't hold, with the timeouts of local_broker.py.
HELD_SECONDS = 10


@unittest.skipUnless(PROGRAMS, 'set RABBITMQ_PROGRAMS to the folders of rabbitmq-server and erl')
class OnThreeServers(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.broker = Broker(stack)
        cls.first, cls.second, cls.third = cls.broker.members
        cls.api = cls.first.api

    def setUp(self) -> None:
        eventually(lambda: len(self.running()) == 3)
        self.order({})

    def running(self) -> list[str]:
        return [node['name'] for node in self.api.get('nodes') if node['running']]

    def is_drained(self, member: Member) -> bool:
        return any(node['name'] == member.node and node['being_drained'] for node in self.api.get('nodes'))

    def order(self, commands: dict[str, str]) -> None:
        eventually(lambda: self.api.put(('global-parameters', 'orders'), {'name': 'orders', 'value': commands}) is None)

    def declare(self, name: str, kind: str = 'quorum') -> None:
        self.api.put(('queues', '/', name), {'durable': True, 'arguments': {'x-queue-type': kind, **LOCAL}})
        self.addCleanup(self.api.delete, 'queues', '/', name)
        eventually(lambda: len(self.replicas(name)) == 3)

    def replicas(self, queue: str) -> list[str]:
        """As the controller sees them."""
        controller = engine.Engine('shop')
        controller.management = self.api
        with mock.patch.object(engine, 'member', str):
            return next(one['members'] for one in controller.all_queues() if one['name'] == queue)

    def publisher(self) -> Publisher:
        publisher = Publisher((self.first.address, self.broker.amqp), 'administrator', os.environ['ADMINISTRATOR_PASSWORD'])
        self.addCleanup(publisher.close)
        publisher.begin()
        return publisher

    def publish(self, queue: str, messages: int, frames: int = 1) -> None:
        publisher = self.publisher()
        for _ in range(messages):
            publisher.publish(queue, frames)
        self.assertTrue(publisher.commit())

    def background(self, member: Member, commands: str) -> subprocess.Popen:
        process = member.background(commands)
        self.addCleanup(kill, process)
        return process

    def test_an_empty_member_joins_only_when_both_others_have_all_messages(self) -> None:
        def attempt() -> str:
            output = self.third.shell('. ./rejoin.sh; REJOIN_PAUSE_SECONDS=0; if may_join orders-0; then echo joins; fi')
            if 'no response' in output:
                raise OSError(output)
            return output
        self.declare('work')
        self.publish('work', 1)
        self.second.evaluate("sys:suspend('%2F_work')")
        self.publish('work', 5)
        self.third.lose_volume()
        self.addCleanup(self.third.await_service)
        self.addCleanup(self.third.start)
        try:
            self.assertIn("queue 'work'", eventually(attempt))
        finally:
            self.second.evaluate("sys:resume('%2F_work')")
        eventually(lambda: attempt() == 'joins')
        self.publish('work', 1)

        self.second.evaluate("ok = ra:stop_server(quorum_queues, {'%2F_work', node()})")
        try:
            self.assertIn("queue 'work'", eventually(attempt))
        finally:
            self.second.evaluate("ra:restart_server(quorum_queues, {'%2F_work', node()})")
        eventually(lambda: self.api.get('queues', '/', 'work').get('messages') == 7)

    def test_an_absent_member_holds_back_no_log_is_forgotten_on_command_and_falls_back_with_its_own_memory(self) -> None:
        def stored() -> int:
            return sum(file.stat().st_size for file in self.first.volume.glob('server/*/quorum/**/*'))
        self.declare('busy')
        self.third.configure('large')
        eventually(lambda: self.third.shell('. ./settings.sh; accept_settings && echo accepted'))
        self.third.lose_volume()
        self.third.configure('small')
        try:
            for _ in range(12):
                self.publish('busy', 512)
                self.api.delete('queues', '/', 'busy', 'contents')
            # of 384 MiB, at most the write-ahead log and the segments of the previous one remain
            eventually(lambda: 0 < stored() <= 260 * MIB)

            loop = self.background(self.first, 'bash maintenance.sh none')
            self.order({'orders-0': 'forget orders-2'})
            eventually(lambda: len(self.api.get('nodes')) == len(self.replicas('busy')) == 2)
            kill(loop)
            (self.third.home / 'boot-failures').write_text('\n\n')
        finally:
            self.third.start()
            self.third.await_service()
        self.assertIn('rejected_settings', self.third.api.get('overview')['node_tags'])
        self.assertEqual(str(614 * MIB), self.third.evaluate('vm_memory_monitor:get_memory_limit()'))

    def test_a_memory_alarm_closes_only_connections_with_an_oversized_message_or_transaction(self) -> None:
        self.declare('large')
        message, transaction, modest = (self.publisher() for _ in range(3))
        message.announce('large', 17 * FRAMES_IN_MIB)
        message.send_body(1)
        modest.publish('large', 1)
        modest.announce('large', 2)
        modest.send_body(1)
        transaction.publish('large', 8 * FRAMES_IN_MIB)
        eventually(lambda: sum(channel.get('messages_uncommitted', 0) for channel in self.api.get('channels')) == 2)
        self.first.shell('rabbitmqctl set_vm_memory_high_watermark absolute 12MiB')
        try:
            eventually(lambda: '"memory"' in self.first.shell('api_get %s health/checks/local-alarms' % self.first.address))
            self.background(self.first, 'bash maintenance.sh none')
            self.assertIn(b'message size %d is larger than configured max size %d' % (17 * MIB, 16 * MIB), message.receive())
            self.assertIn(b'transaction is larger than %d bytes' % (4 * MIB), transaction.receive())
        finally:
            self.first.shell('rabbitmqctl set_vm_memory_high_watermark absolute 614MiB')
        modest.send_body(1)
        self.assertTrue(modest.commit())

    def test_rotated_passwords_apply_and_the_documented_command_prints_them(self) -> None:
        new = {'administrator': 'a "new" $pass\\wörd', 'cookie': 'another "cookie"'}
        for member in self.broker.members:
            for key, value in new.items():
                (member.secret / key).write_bytes(value.encode())
            self.background(member, 'bash passwords.sh')
        eventually(lambda: all((one.passwords / key).read_bytes() == new[key].encode() for one in self.broker.members for key in new))
        self.assertRaisesRegex(OSError, '401|uthori', self.api.get, 'whoami')
        os.environ['ADMINISTRATOR_PASSWORD'] = new['administrator']
        eventually(lambda: self.api.get('whoami'))
        self.assertEqual("'%s'" % new['cookie'], self.second.evaluate('erlang:get_cookie()'))

        command = documented('how-to/passwords.md', 'Restore the system Secret')[0]
        secret = self.first.shell(KUBECTL + command.replace('/dev/shm/system-passwords', str(self.first.passwords)))
        entries = (line.strip().split(': ') for line in secret.partition('\ndata:\n')[2].splitlines())
        self.assertEqual(new, {key: base64.b64decode(value).decode() for key, value in entries})

    def test_a_removed_member_is_held_without_a_command_and_then_gives_up_its_streams_which_it_can_get_again(self) -> None:
        self.declare('log', 'stream')
        self.declare('work')
        (self.first.etc / 'members').write_text('1\n')
        self.addCleanup(self.first.configure, 'small')
        self.addCleanup(self.third.shell, 'rabbitmq-upgrade revive')
        hook = self.background(self.third, 'bash stop.sh 420')
        time.sleep(HELD_SECONDS)
        self.assertEqual((None, False), (hook.poll(), self.is_drained(self.third)))

        self.order({'uid-orders-2': 'drain'})
        eventually(lambda: self.is_drained(self.third))
        # its own stopped replica doesn't hold the scale-down
        self.publish('work', 3)
        lag, queue = engine.ReplicaLag(), {'name': 'work', 'vhost': '/', 'type': 'quorum', 'members': self.replicas('work'), 'messages': 3}
        cluster = {'nodes': {'orders-2': {'node': self.third.node, 'running': True, 'drained': True}}, 'queues': [queue]}
        eventually(lambda: not (lag.check(self.api, cluster, ['orders-2']) or lag.is_undecided))
        self.order({'uid-orders-2': 'shed'})
        eventually(lambda: sorted(self.replicas('log')) == [self.first.node, self.second.node])
        self.order({'uid-orders-2': 'end'})
        self.assertEqual(0, hook.wait(TIMEOUT_SECONDS))

        self.order({'orders-0': 'copy streams to orders-2'})
        self.background(self.first, 'bash maintenance.sh none')
        eventually(lambda: len(self.replicas('log')) == 3)

    def test_streams_work_after_two_of_three_members_have_left(self) -> None:
        self.declare('kept', 'stream')
        self.publish('kept', 1)
        self.third.api.put(('queues', '/', 'empty'), {'durable': True, 'arguments': {'x-queue-type': 'classic', **LOCAL}})
        # one leaves as a follower of the stream coordinator, and one as its leader
        transfer = "ra:transfer_leadership({rabbit_stream_coordinator, '%s'}, {rabbit_stream_coordinator, node()})" % self.first.node
        eventually(lambda: self.second.evaluate(transfer) == 'already_leader')
        for member in (self.third, self.second):
            self.order({'uid-' + member.name: 'shed'})
            hook = self.background(member, 'bash stop.sh 420')
            eventually(lambda node=member.node: node not in self.replicas('kept'))
            self.order({'uid-' + member.name: 'leave'})
            hook.wait(TIMEOUT_SECONDS)
            self.assertTrue((member.volume / 'left').exists())
            member.lose_volume()
            self.addCleanup(member.await_service)
            self.addCleanup(member.start)

        coordinator = '{ok, Members, _} = ra:members({rabbit_stream_coordinator, node()}), length(Members)'
        self.assertEqual('1', eventually(lambda: self.first.evaluate(coordinator)))
        self.publish('kept', 1)

    def test_a_member_does_not_leave_with_a_message_in_a_classic_queue(self) -> None:
        self.third.api.put(('queues', '/', 'replies'), {'durable': True, 'arguments': {'x-queue-type': 'classic', **LOCAL}})
        self.addCleanup(self.api.delete, 'queues', '/', 'replies')
        eventually(lambda: self.api.get('queues', '/', 'replies'))
        self.publish('replies', 1)
        self.order({'uid-orders-2': 'leave'})
        hook = self.background(self.third, 'bash stop.sh 420')
        eventually(lambda: '[:has_messages]' in (self.third.folder / 'output').read_text())
        self.order({'uid-orders-2': 'end'})
        hook.wait(TIMEOUT_SECONDS)
        self.assertIn(self.third.node, self.running())

    def test_a_server_that_rejects_logins_ends_only_without_raft(self) -> None:
        check = 'eval "$(sed "/^booted=/,\\$d; /^flags=/d" maintenance.sh)"; PASSWORDS=%s end_without_raft; echo $next_raft_check'
        (self.third.home / 'administrator').write_text('a wrong password')
        self.assertNotEqual('0', self.third.shell(check % self.third.home))
        self.assertIsNone(self.third.server.poll())

        # as when this supervisor gives up: it is started again, without the Raft systems
        self.third.evaluate('sys:terminate(ra_systems_sup, shutdown)')
        for step in (self.third.await_service, self.third.start, lambda: kill(self.third.server)):
            self.addCleanup(step)
        self.background(self.third, 'bash maintenance.sh none')
        self.third.server.wait(TIMEOUT_SECONDS)
        self.assertIn('Raft has stopped', (self.third.folder / 'output').read_text())

    def test_the_checks_of_the_controller_succeed(self) -> None:
        def is_sound() -> bool:
            leaders, lag = engine.Leaders(), engine.ReplicaLag()
            queue = {'name': 'sound', 'vhost': '/', 'type': 'quorum', 'members': self.replicas('sound'), 'messages': 0}
            behind = lag.check(self.api, {'nodes': {}, 'queues': [queue]})
            return not (leaders.lacks_leader(self.first.address) or leaders.error or behind or lag.error)
        self.declare('sound')
        eventually(is_sound)

    def test_a_declared_member_stops_without_a_command(self) -> None:
        self.addCleanup(self.third.shell, 'rabbitmq-upgrade revive')
        self.third.shell('bash stop.sh 420')
        eventually(lambda: self.is_drained(self.third))

    def test_a_backup_is_restored_although_nothing_that_it_refers_to_exists(self) -> None:
        self.api.put(('vhosts', 'shop'), {})
        self.addCleanup(self.api.delete, 'vhosts', 'shop')
        self.api.put(('users', 'app'), {'password': 'of a lost Secret', 'tags': ''})
        self.api.put(('permissions', 'shop', 'app'), dict.fromkeys(('configure', 'write', 'read'), '.*'))
        self.api.put(('queues', 'shop', 'jobs'), {'durable': True, 'arguments': {'x-queue-type': 'quorum', 'x-dead-letter-exchange': 'gone'}})
        self.api.post(('bindings', 'shop', 'e', 'amq.topic', 'q', 'jobs'), {'routing_key': '#'})
        exported = self.api.export()
        expected = definitions.names(exported)
        exported['bindings'].append({**exported['bindings'][0], 'destination': 'exclusive to a client'})
        self.api.delete('vhosts', 'shop')
        self.api.delete('users', 'app')

        definitions.import_backup(self.api, mock.Mock(download=lambda _: [gzip.compress(json.dumps(exported).encode())]), 'key')
        self.assertEqual(expected, definitions.names(self.api.export()))
