"""Finds the clients that no longer acknowledge a reply, as on a lost node.

TCP keepalive probes only connections without unacknowledged data. The kernel retransmits a reply for 15 minutes, and
the session keeps its locks. TCP_USER_TIMEOUT would also cut a living client that reads a large result slowly.
"""
import contextlib
import ipaddress
import itertools
import struct
import time
from typing import Callable, Dict, Iterable, Iterator, List, Optional, Tuple

from ...common import logger
from ...common.log_once import LogOnce

TABLES = ('/proc/net/tcp', '/proc/net/tcp6')
ESTABLISHED = '01'
# Retransmissions or window probes in a row. Their pauses double from at least 0.2 s, so they take at least 25 s.
UNANSWERED = 7
PAUSE_SECONDS = 5
# Each read of a table visits all sockets of the node. It is skipped while these counters of the pod show that nothing
# was sent again, but not for more than a minute, because a sandbox's kernel may not keep them.
COUNTER_FILES = ('/proc/net/snmp', '/proc/net/netstat')
COUNTERS = ('RetransSegs', 'TCPTimeouts', 'TCPRetransFail', 'TCPWinProbe')
CHECKS_PER_READ = 12

# An IP address and a port.
Client = Tuple[str, int]


def watch(port: int, disconnect: Callable[[List[Client]], None]) -> None:
    """Ends the sessions of lost clients, and never returns."""
    log = LogOnce('WARNING')
    # the counters before the last read, if that found no client
    cleared = None
    for check in itertools.count():
        time.sleep(PAUSE_SECONDS)
        counted = repetitions()
        if counted and counted == cleared and check % CHECKS_PER_READ:
            continue
        try:
            clients = find(port)
            cleared = None if clients else counted
            if clients:
                addresses = ', '.join(sorted({address for address, _ in clients}))
                logger.warning('ending the sessions of %s that acknowledge no reply' % addresses)
                disconnect(clients)
            log(None)
        except OSError as error:
            log('can\'t disconnect a lost client: %s' % error)


def repetitions() -> Optional[List[str]]:
    """Returns the COUNTERS, or None if the kernel lacks one. Lines of names and of values alternate."""
    found: Dict[str, str] = {}
    try:
        for file in COUNTER_FILES:
            with open(file, encoding='ascii') as lines:
                for names, values in zip(lines, lines):
                    found.update(zip(names.split(), values.split()))
        return [found[name] for name in COUNTERS]
    except (OSError, KeyError):
        return None


def find(port: int) -> List[Client]:
    """Returns the lost clients of the server on a port of this pod."""
    found: List[Client] = []
    for table in TABLES:
        with contextlib.suppress(FileNotFoundError), open(table, encoding='ascii') as lines:
            found.extend(parse(lines, port))
    return found


def parse(lines: Iterable[str], port: int) -> Iterator[Client]:
    """See https://docs.kernel.org/networking/proc_net_tcp.html."""
    for line in lines:
        _, local, remote, state, queues, _, retransmissions, _, probes, *_ = line.split()
        if state != ESTABLISHED or not local.endswith(':%04X' % port):
            continue
        # keepalive probes count too, and a user's settings may allow more of them
        has_reply = not queues.startswith('00000000:')
        if has_reply and max(int(retransmissions, 16), int(probes)) >= UNANSWERED:
            address, remote_port = remote.split(':')
            yield address_of(address), int(remote_port, 16)


def address_of(digits: str) -> str:
    """The kernel prints words of 32 bits in the machine's byte order. Servers show a mapped IPv4 address as IPv4."""
    words = [int(digits[i:i + 8], 16) for i in range(0, len(digits), 8)]
    address = ipaddress.ip_address(struct.pack('=%dI' % len(words), *words))
    return str(getattr(address, 'ipv4_mapped', None) or address)
