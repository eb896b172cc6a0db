# SPDX-License-Identifier: GPL-2.0
"""compare.py MESSAGES DISSECTOR: writes the output of messages.c into capture files, has tshark
read them, and compares the fields. Prints KTAP."""

import collections
import os
import random
import shutil
import struct
import subprocess
import sys
import tempfile
from xml.etree import ElementTree

PORT = 3577
BYTES = ('incarnation', 'identity', 'origin', 'bytes', 'ipv4', 'ipv6', 'cipher.tag',
         'cipher.nonce')
PROBLEMS = ('truncated', 'malformed', 'unknown')
Message = collections.namedtuple('Message', 'name fields data')
# "messages" has the fields of each message, "labels" their texts, "problems" the expert's findings.
Packet = collections.namedtuple('Packet', 'messages labels problems')


def load(path):
    for line in open(path):
        name, *words, data = line.split()
        fields = {}
        for key, value in (word.split('=') for word in words):
            fields.setdefault(key, []).append(value)
        yield Message(name, fields, bytes.fromhex(data[2:]))


def record(data, captured=None, port=PORT):
    """A record of a pcap file with raw IPv4, which keeps the first "captured" bytes of data."""
    head = struct.pack('!BxH4xBB2x4B4B3H2x', 0x45, 28 + len(data), 64, 17, 192, 0, 2, 1,
                       192, 0, 2, 2, port, port, 8 + len(data))
    kept = head + data[:captured]
    return struct.pack('<8x2I', len(kept), len(head + data)) + kept


def tshark(records, *options):
    with tempfile.TemporaryDirectory() as home:
        os.chmod(home, 0o755)
        shutil.copy(sys.argv[2], f'{home}/paxos.lua')
        with open(f'{home}/pcap', 'wb') as file:
            file.write(struct.pack('<I2H8x2I', 0xa1b2c3d4, 2, 4, 65535, 101) + b''.join(records))
        for name in os.listdir(home):
            os.chmod(f'{home}/{name}', 0o644)
        # The variable replaces the directory in which a package may have put another copy. tshark
        # ignores it for root.
        done = subprocess.run(['tshark', '-n', '-r', 'pcap', *options], cwd=home, timeout=300,
                              env={'PATH': os.environ['PATH'], 'HOME': '/nonexistent',
                                   'WIRESHARK_PLUGIN_DIR': home}, capture_output=True, text=True,
                              **({} if os.geteuid() else {'user': 65534, 'group': 65534}))
    assert not done.returncode and 'Lua' not in done.stderr, done.stderr
    return done.stdout


def value_of(field):
    name, show = field.get('name'), field.get('show')
    if name.endswith(BYTES) and name != 'paxos.options.window_bytes':
        return 'x' + field.get('value')
    if name == 'paxos.release':
        return show
    return {'True': '1', 'False': '0'}.get(show) or str(int(show, 0))


def dissect(records):
    packets = []
    for element in ElementTree.fromstring(tshark(records, '-T', 'pdml')):
        packet = Packet([], [], [])
        for item in element.iter():
            prefix, _, name = item.get('name', '').partition('.')
            assert not (prefix == '_ws' and name.startswith(('lua.error', 'short', 'unreas'))), \
                f'packet {len(packets)}: {ElementTree.tostring(item)}'
            if prefix != 'paxos':
                continue
            if not name:
                packet.messages.append({})
            elif name in PROBLEMS:
                packet.problems.append(name)
            else:
                packet.messages[-1].setdefault(name, []).append(value_of(item))
                packet.labels.append(item.get('showname'))
        packets.append(packet)
    assert len(packets) == len(records)
    return packets


def same(packet, wanted):
    assert not packet.problems and len(packet.messages) == len(wanted), packet
    for have, message in zip(packet.messages, wanted):
        for name in sorted({*have, *message.fields}):
            assert have.get(name) == message.fields.get(name), \
                f'{message.name}: {name} is {have.get(name)}, not {message.fields.get(name)}'


def type_has_its_fields_and_names(name):
    for message, packet in zip(messages, whole):
        if message.name == name:
            same(packet, [message])
            assert f'type: {name} ({message.fields["type"][0]})' in packet.labels, packet.labels
            assert not any('Unknown' in label for label in packet.labels), packet.labels


def bundle_and_offloaded_datagrams_show_each_message():
    beats = [message for message in messages if message.name == 'HEARTBEAT']
    lists = [beats[:2], beats[:8], messages[:len(names)], messages[:len(names)][::-1]]
    for wanted, packet in zip(lists, dissect([record(b''.join(m.data for m in some))
                                              for some in lists])):
        same(packet, wanted)
    two = beats[0].data + beats[1].data
    for packet, problem in zip(dissect([record(two[:-1]), record(two, len(beats[0].data))]),
                               ('malformed', 'truncated')):
        assert packet.messages[0] == beats[0].fields and packet.problems == [problem], packet


def cut_message_shows_its_start(problem):
    cases = [(message, length) for message in richest for length in range(1, len(message.data))
             if (length < 400 and length % 8 in (0, 5)) or length > len(message.data) - 10]
    packets = dissect([record(message.data, length) if problem == 'truncated' else
                       record(message.data[:length]) for message, length in cases])
    for (message, length), packet in zip(cases, packets):
        where = f'{message.name} with {length} bytes: {packet}'
        assert packet.problems == [problem] and len(packet.messages) == 1, where
        have = packet.messages[0]
        # Before its type, a LIVENESS looks like any message.
        if length > 52 or message.name != 'LIVENESS':
            for name, values in have.items():
                assert all(want == value or (name == 'entry.bytes' and want.startswith(value))
                           for value, want in zip(values, message.fields[name])), where
        if length >= len(message.data) - 8:
            assert {*message.fields} - {*have} == {'tag'}, where


def changed(message, at, data):
    return message.data[:at] + data + message.data[at + len(data):]


def wrong_version_type_and_length_are_named():
    first = messages[0]
    cases = [(changed(first, 0, b'\x07'), 'unknown'), (changed(first, 52, b'\x3f'), 'unknown')]
    cases += [(changed(first, 54, struct.pack('!H', length)) + bytes(8), 'malformed')
              for length in (0, 64, len(first.data) - 8, len(first.data) + 8, 65535)]
    for (data, problem), packet in zip(cases, dissect([record(data) for data, _ in cases])):
        assert packet.problems == [problem], f'{data.hex()}: {packet}'


def encrypted_message_shows_its_header_and_its_parts():
    first = next(message for message in messages if message.name == 'ACCEPT')
    data = changed(first, 53, struct.pack('!BH', 2, len(first.data) + 24)) + bytes(range(24))
    packet, short = dissect([record(data + first.data), record(changed(first, 53, b'\2\0\x60'))])
    have = packet.messages[0]
    assert not packet.problems and packet.messages[1] == first.fields, packet
    assert have['flags.encrypted'] == ['1'] and 'ballot' not in have, have
    assert have['sequence'] == first.fields['sequence'], have
    for name, part in ('bytes', data[64:-32]), ('tag', data[-32:-16]), ('nonce', data[-16:]):
        assert have[f'cipher.{name}'] == ['x' + part.hex()], have
    assert short.problems == ['malformed'], short


def damaged_message_causes_no_lua_error():
    draw = random.Random(1)
    damaged = [changed(message, draw.randrange(52, min(len(message.data), 180)), draw.randbytes(2))
               for message in richest for _ in range(40)]
    assert not tshark([record(data) for data in damaged] + [record(b'')],
                      '-Y', '_ws.lua.error || (udp.length > 8 && !paxos)')


def other_port_is_recognised_and_other_protocol_is_not():
    others = [bytes(100), b'\x06' * 100, b'\x06', changed(messages[0], 0, b'\x07')]
    packets = dissect([record(data, port=40000) for data in others + [m.data for m in richest]])
    assert not any(packet.messages for packet in packets[:len(others)])
    for message, packet in zip(richest, packets[len(others):]):
        same(packet, [message])


def filter_selects_and_summary_names_the_ballot():
    prepare = next(message for message in messages if message.name == 'PREPARE')
    records = [record(changed(prepare, 64, struct.pack('!Q', 5 << 17 | 3 << 1 | classic)))
               for classic in (1, 0)] + [record(messages[0].data)]
    lines = tshark(records, '-Y', 'paxos.type == "PREPARE"').splitlines()
    start = 'PREPARE group={group[0]} sender={sender[0]} ballot=5.3'.format(**prepare.fields)
    assert len(lines) == 2, lines
    assert f'{start} from=' in lines[0] and f'{start} fast from=' in lines[1], lines


messages = list(load(sys.argv[1]))
names = list(dict.fromkeys(message.name for message in messages))
richest = [max((m for m in messages if m.name == name), key=lambda m: len(m.fields))
           for name in names]
whole = dissect([record(message.data) for message in messages])
tests = [(type_has_its_fields_and_names, name) for name in names] + [
    (bundle_and_offloaded_datagrams_show_each_message,),
    (cut_message_shows_its_start, 'truncated'),
    (cut_message_shows_its_start, 'malformed'),
    (wrong_version_type_and_length_are_named,),
    (encrypted_message_shows_its_header_and_its_parts,),
    (damaged_message_causes_no_lua_error,),
    (other_port_is_recognised_and_other_protocol_is_not,),
    (filter_selects_and_summary_names_the_ballot,),
]
print(f'KTAP version 1\n1..{len(tests)}')
for number, (test, *arguments) in enumerate(tests, 1):
    try:
        test(*arguments)
    except AssertionError as error:
        print(f'# {str(error)[:1000]!r}\nnot ', end='')
    print(f'ok {number} -', test.__name__, *arguments)
