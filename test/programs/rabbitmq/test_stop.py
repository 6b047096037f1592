"""The preStop hook, with scripts in place of the CLI tools, and a clock that advances by ten seconds in each pause."""
import subprocess
import tempfile
import unittest
from pathlib import Path

from programs import LIB

HOOK = Path(LIB, 'engines', 'rabbitmq', 'programs', 'member', 'stop.sh')
SURROUNDINGS = '''
DATA=. AWAITED=awaited STOPPING=stopping SERVER=0 POD_UID=uid
unset SECONDS; SECONDS=0
trap 'echo $SECONDS' EXIT
sleep() { if [ "$1" = 1 ]; then SECONDS=$((SECONDS + 10)); else command sleep 0.01; fi; }
timeout() { shift; "$@"; }
host() { :; }; flush() { :; }; is_listening() { :; }; has_address() { :; }; command_for() { :; }; first() { echo 3; }; quorum() { :; }
rabbitmqctl() { if [ "$1" = --node ]; then first; else echo "$1"; fi; }
rabbitmq-upgrade() { touch "$1"; if [ $# = 1 ]; then echo "$1"; else quorum; fi; }
'''


def run(changes: str, ordinal: int = 2, mounted: int = 3) -> str:
    """Returns the commands that change the server, and the second in which the hook ends."""
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, 'broker.sh').write_text('HOSTNAME=shop-%d%s%s' % (ordinal, SURROUNDINGS, changes))
        Path(folder, 'members').write_text('%d\n' % mounted)
        script = HOOK.read_text().replace('/etc/member', folder)
        return ' '.join(subprocess.check_output(['bash', '-c', script, 'stop.sh', '420'], cwd=folder, text=True, timeout=60).split())


class WithoutCommand(unittest.TestCase):
    def test_holds_a_member_that_may_be_removed(self) -> None:
        self.assertEqual('drain 420', run('', mounted=1))
        self.assertEqual('drain 420', run('first() { if ((SECONDS < 120)); then echo 3; else echo 1; fi; }', ordinal=1))
        self.assertEqual('drain 420', run('first() { return 69; }'))

    def test_stops_a_declared_member_when_the_number_of_members_is_current(self) -> None:
        self.assertEqual('drain 150', run(''))

    def test_stops_a_member_that_no_scale_down_needs(self) -> None:
        self.assertEqual('drain 40', run('', ordinal=0))
        for changes in ('first() { echo stopping; }', 'first() { false; }; has_address() { false; }', 'is_listening() { false; }',
                        'command_for() { [ "$1" = uid ] || echo return; }'):
            self.assertEqual('drain 40', run(changes), changes)


class LateCommand(unittest.TestCase):
    def test_is_followed_during_the_hold(self) -> None:
        self.assertEqual('eval reset 300', run('command_for() { ((SECONDS < 300)) || echo leave; }', mounted=1))

    def test_ends_the_wait_for_the_quorum(self) -> None:
        self.assertEqual('eval reset 0', run('''quorum() { exec sleep 100; }
            command_for() { if [ -e await_online_quorum_plus_one ]; then echo leave; else echo return; fi; }'''))

    def test_reverts_the_drain(self) -> None:
        self.assertEqual('drain revive eval reset 0', run('command_for() { if [ -e drain ]; then echo leave; else echo return; fi; }'))

    def test_holds_no_member_beyond_the_limit(self) -> None:
        self.assertEqual('drain 420', run('command_for() { echo hold; }'))

    def test_resets_no_member_that_the_stream_coordinator_still_counts(self) -> None:
        self.assertEqual('drain 420', run('command_for() { echo leave; }; rabbitmqctl() { [ "$1" != eval ] && echo "$1"; }'))
