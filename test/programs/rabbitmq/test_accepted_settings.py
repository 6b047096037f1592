import pathlib
import subprocess
import tempfile
import unittest

from programs import LIB

FOLDER = pathlib.Path(LIB, 'engines', 'rabbitmq', 'programs', 'member')
PRELUDE = '''set -eu; cd "$0"; mkdir conf.d; HOME=. DATA=.; . "$1/settings.sh"; . "$1/oversized.sh"; DECLARED=.
flush() { :; }; api_get() { echo "HTTP/1.1 ${response-200 OK}"; }; timeout() { echo CLI >&2; }
conf() { echo "$1" > rabbitmq.conf; }; fail() { echo >> $BOOT_FAILURES; }
boot() ( choose_settings > /dev/null; cat "${RABBITMQ_CONFIG_FILE-rabbitmq.conf}"; )
conf 'a = 1'; echo '[].' > enabled_plugins; '''


def run(commands: str) -> list:
    with tempfile.TemporaryDirectory() as folder:
        return subprocess.check_output(['bash', '-c', PRELUDE + commands, folder, FOLDER], stderr=subprocess.STDOUT, text=True).splitlines()


class AcceptedSettings(unittest.TestCase):
    def test_are_used_after_two_failed_boots_unless_they_fail_too(self) -> None:
        self.assertEqual(['a = 2', 'a = 2', 'a = 1', 'a = 2'], run('accept_settings; conf "a = 2"; ' + 'boot; fail; ' * 4))

    def test_are_not_replaced_by_rejected_ones_which_a_tag_names(self) -> None:
        self.assertEqual(['a = 1', 'a = 1', 'node_tags.rejected_settings = a,b,plugins'], run(
            'accept_settings; conf "b = 2"; echo x > enabled_plugins; fail; fail; boot; accept_settings; cat accepted/rabbitmq.conf conf.d/*'))

    def test_do_not_exist_before_the_server_is_in_service(self) -> None:
        self.assertEqual(['a = 2'], run('response="503 No" accept_settings || conf "a = 2"; fail; fail; boot'))

    def test_are_not_used_without_a_change_or_instead_of_tls(self) -> None:
        for line in ('a = 1', 'listeners.tcp = none'):
            self.assertEqual([line], run('accept_settings; conf "%s"; fail; fail; boot; ls conf.d' % line))


class OversizedMessages(unittest.TestCase):
    def test_are_looked_for_at_the_start_of_each_memory_alarm(self) -> None:
        self.assertEqual('ok disk memory CLI memory ok memory CLI'.split(),
                         run(r'for alarm in ok disk memory memory ok memory; do echo $alarm; response=\"$alarm\" close_oversized; done'))
