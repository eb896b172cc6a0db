# SPDX-License-Identifier: GPL-2.0
"""decrypt.py CAPTURE NEEDLES KEYFILE...: decrypt a file of capture.py that has the whole life of a
group, by Documentation/spec/wire.rst alone and with none of the module's code. Fail if a tag or a
hash is wrong, if two messages share a key and a nonce, or if a node uses a traffic key that the
receiver has not named. Node I has the address 10.0.0.I.

Print the kinds of needles that occur under AES-GCM, and these words for what has passed:
CIPHER:TYPE, CIPHER:FROM>TO, gcm:jumbo and gcm:train for such ACCEPTs, gcm:keyN for the Nth KEYFILE,
and salts:NODE=COUNT."""

import socket
import sys
from ctypes import (CDLL, POINTER, Structure, byref, c_char_p, c_int, c_size_t, c_uint, c_uint64,
                    c_void_p, create_string_buffer, pointer)
from hashlib import blake2s
from struct import pack, unpack_from

from capture import TYPES, ipv4_packets, needles_in

ENCRYPTED, GCM, TRAFFIC = 2, 4, 16
SET_TAG, UNSIGNED = 0x11, 2

sodium, crypto = CDLL('libsodium.so.23'), CDLL('libcrypto.so.3')
for function in crypto.EVP_CIPHER_CTX_new, crypto.EVP_aes_256_gcm, crypto.EVP_Q_mac:
    function.restype = c_void_p
context = c_void_p(crypto.EVP_CIPHER_CTX_new())


class Parameter(Structure):
    _fields_ = [('name', c_char_p), ('type', c_uint), ('data', POINTER(c_uint)),
                ('size', c_size_t), ('returned', c_size_t)]


def rounds(compression, finalization):
    values = {b'size': 8, b'c-rounds': compression, b'd-rounds': finalization}
    return (Parameter * 4)(*(Parameter(name, UNSIGNED, pointer(c_uint(value)), 4)
                             for name, value in values.items()))


def siphash(key, data, variant=rounds(2, 4)):
    """OpenSSL reads the key, and writes the result, as little-endian numbers."""
    out = create_string_buffer(8)
    assert crypto.EVP_Q_mac(None, b'SIPHASH', None, None, variant, key[7::-1] + key[:7:-1],
                            c_size_t(16), data, c_size_t(len(data)), out, c_size_t(8), None)
    return out.raw[::-1]


def siphash_1_3(key, data, variant=rounds(1, 3)):
    return siphash(key, data, variant)


def derive(text, data):
    return blake2s(text.ljust(16, b'\0') + data).digest()


def open_chacha(secret, message):
    """Return the cipher's key, the nonce and the body."""
    key, nonce = derive(b'paxos cipher', secret), message[-16:] + bytes(8)
    sealed, body = message[64:-16], create_string_buffer(len(message) - 96)
    assert not sodium.crypto_aead_xchacha20poly1305_ietf_decrypt(
        body, None, None, sealed, c_uint64(len(sealed)), message, c_uint64(64), nonce, key), 'tag'
    return key, nonce, body.raw


def open_gcm(secret, message):
    header, sealed, tag = message[:64], message[64:-32], message[-32:-16]
    salt, digest = message[-16:-8], message[-8:]
    boot, = unpack_from('>I', header, 48)
    inputs = secret + header[8:24] + header[4:8] + pack('>IQ', header[1], boot) + salt
    key, halves = derive(b'paxos gcm key', inputs), derive(b'paxos gcm nonce', inputs)
    nonce = header[60:64] + digest
    body, length = create_string_buffer(len(sealed)), byref(c_int())
    assert crypto.EVP_DecryptInit_ex(context, c_void_p(crypto.EVP_aes_256_gcm()), None, key, nonce)
    assert crypto.EVP_DecryptUpdate(context, None, length, header, 64)
    assert crypto.EVP_DecryptUpdate(context, body, length, sealed, len(sealed))
    assert crypto.EVP_CIPHER_CTX_ctrl(context, SET_TAG, 16, tag)
    assert crypto.EVP_DecryptFinal_ex(context, None, length), 'tag'
    assert digest == siphash(halves[16:], siphash_1_3(halves[:16], header + body.raw)), 'hash'
    return key, nonce, body.raw


def messages(packet):
    """A train is still one packet where it enters the bridge."""
    rest = packet[28:]
    while rest and rest[52] < len(TYPES):
        length, = unpack_from('>H', rest, 54)
        yield rest[:length]
        rest = rest[length:]


class Decoder:
    def __init__(self, secrets):
        self.secrets = {1 + int.from_bytes(siphash(secret[16:], b''), 'big') % 65535:
                        (number, secret) for number, secret in enumerate(secrets, 1)}
        self.words, self.announced, self.installed, self.used = set(), set(), set(), set()
        self.by_nonce, self.bodies = {}, []

    def take(self, message, receiver, in_train):
        sender, name, flags = message[1], TYPES[message[52]], message[53]
        if name == 'FEATURES':
            return
        assert flags in (ENCRYPTED, ENCRYPTED | GCM), 'flags'
        number, secret = self.secrets[unpack_from('>H', message, 2)[0]]
        cipher = 'gcm' if flags & GCM else 'chacha'
        key, nonce, body = (open_gcm if flags & GCM else open_chacha)(secret, message)
        assert self.by_nonce.setdefault(key + nonce, message) == message, 'repeated nonce'
        self.words |= {f'{cipher}:{name}', f'{cipher}:{sender}>{receiver}'}
        if name == 'HELLO':
            assert len(body) == (136 if body[113] & TRAFFIC else 120), 'length'
            self.announced.add((sender, number, body[120:128]))
            self.installed.add((sender, receiver, body[128:136]))
        if flags & GCM:
            salt = message[-16:-8]
            assert name not in ('HELLO', 'INIT'), 'type'
            assert any(salt) and (sender, number, salt) in self.announced, 'salt not announced'
            assert (receiver, sender, salt) in self.installed, 'salt not installed'
            self.used.add((sender, salt))
            self.bodies.append(body)
            self.words.add(f'gcm:key{number}')
            if name == 'ACCEPT' and len(message) > 1500:
                self.words.add('gcm:jumbo')
            if name == 'ACCEPT' and in_train:
                self.words.add('gcm:train')


def main(path, needles, *keyfiles):
    secrets = []
    for name in keyfiles:
        with open(name, encoding='ascii') as text:
            secrets.append(bytes.fromhex(text.read()))
    decoder = Decoder(secrets)
    with open(path, 'rb') as file:
        datagrams = [one for one in ipv4_packets(file.read()) if one[9] == socket.IPPROTO_UDP]
    for packet in datagrams:
        for index, message in enumerate(messages(packet)):
            try:
                decoder.take(message, packet[19], index > 0)
            except AssertionError as error:
                sys.exit(f'{error}: {message[:64].hex()} ... {message[-32:].hex()}')
    senders = [sender for sender, _ in decoder.used]
    salts = {f'salts:{node}={senders.count(node)}' for node in senders}
    print('', *sorted(decoder.words | salts | needles_in(b''.join(decoder.bodies), needles)), '')


if __name__ == '__main__':
    main(*sys.argv[1:])
