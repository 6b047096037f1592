"""sniffer.py record PORT…: stores the TCP packets of these ports. sniffer.py find TEXT…: counts each text in them."""
import json
import socket
import struct
import sys
from pathlib import Path

FILE = Path('/tmp/packets')
ALL_PROTOCOLS, IPV4, TCP, SO_RCVBUFFORCE = 3, 0x800, 6, 33


def record(ports):
    source = socket.socket(socket.AF_PACKET, socket.SOCK_DGRAM, socket.htons(ALL_PROTOCOLS))
    source.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 28)
    with FILE.open('wb', buffering=0) as file:
        while True:
            packet, (_, protocol, *_) = source.recvfrom(1 << 17)
            if protocol == IPV4 and packet[9] == TCP:
                start = (packet[0] & 15) * 4
                if ports.intersection(struct.unpack_from('!HH', packet, start)):
                    file.write(packet[start + (packet[start + 12] >> 4) * 4:])


if sys.argv[1] == 'record':
    record(set(map(int, sys.argv[2:])))
else:
    packets = FILE.read_bytes()
    print(json.dumps({'bytes': len(packets), 'found': [packets.count(text.encode()) for text in sys.argv[2:]]}))
