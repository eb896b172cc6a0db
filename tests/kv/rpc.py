# SPDX-License-Identifier: GPL-2.0
"""A client of etcd's gRPC services.

It takes the messages from the program etcd, and not from this tree's .proto file, so that a wrong
field number there cannot hide. Go programs carry their descriptors, compressed with gzip.
"""

import functools
import mmap
import os
import queue
import re
import zlib

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from gateway import PATIENCE, Refused, Stream

FILES = ("kv.proto", "auth.proto", "rpc.proto", "v3lock.proto", "v3election.proto")


def descriptors(path):
    with open(path, "rb") as file:
        program = mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ)
    for found in re.finditer(b"\x1f\x8b\x08\0\0\0\0\0\x02\xff", program):
        data = zlib.decompressobj(31).decompress(program[found.start():found.start() + 65536])
        if data.startswith(b"\n"):
            file = descriptor_pb2.FileDescriptorProto.FromString(data)
            yield os.path.basename(file.name), file


@functools.cache
def methods():
    """Map each method's name to its path, and the classes of its request and its answer."""
    files, pool = dict(descriptors(os.environ["ETCD"])), descriptor_pool.DescriptorPool()
    for index, name in enumerate(FILES):
        files[name].name = name
        files[name].dependency[:] = FILES[:index]
        pool.Add(files[name])
    make = message_factory.MessageFactory(pool).GetPrototype
    return {method.name: (f"/{service.full_name}/{method.name}", make(method.input_type),
                          make(method.output_type))
            for name in FILES for service in pool.FindFileByName(name).services_by_name.values()
            for method in service.methods}


def plain(message):
    """Return the fields that are set, as gateway.decode() would."""
    fields = {}
    for field, value in message.ListFields():
        if field.message_type:
            repeated = field.label == field.LABEL_REPEATED
            value = [plain(item) for item in value] if repeated else plain(value)
        elif field.label == field.LABEL_REPEATED:
            value = list(value)
        elif field.enum_type:
            value = field.enum_type.values_by_number[value].name
        fields[field.name] = value
    return fields


def refusal(error):
    return Refused(error.code().value[0], error.details())


class Rpc:
    def __init__(self, url, credentials=None, token=None):
        self.token = token
        # Without a pool of its own, a channel shares the connection and the back-off of others.
        options = [("grpc.max_receive_message_length", -1), ("grpc.enable_http_proxy", 0),
                   ("grpc.use_local_subchannel_pool", 1)]
        address = url.split("//")[1]
        self.channel = (grpc.secure_channel(address, credentials, options) if credentials else
                        grpc.insecure_channel(address, options))

    def login(self):
        return [("token", self.token)] if self.token else []

    def send(self, method, data, timeout=PATIENCE):
        path, _, answer = methods()[method]
        try:
            return plain(answer.FromString(
                self.channel.unary_unary(path)(data, timeout, self.login())))
        except grpc.RpcError as error:
            raise refusal(error) from None

    def call(self, method, timeout=PATIENCE, **fields):
        return self.send(method, methods()[method][1](**fields).SerializeToString(), timeout)

    def stream(self, method, metadata=(), read=True):
        """Begin a call with streams in both directions. Without "read", listen() starts reading."""
        path, request, answer = methods()[method]
        requests = queue.SimpleQueue()
        call = self.channel.stream_stream(path)(iter(requests.get, None),
                                                metadata=[*metadata, *self.login()])
        go = queue.SimpleQueue()

        def answers():
            go.get()
            try:
                yield from (plain(answer.FromString(data)) for data in call)
            except grpc.RpcError as error:
                raise refusal(error) from None

        stream = Stream(answers())
        stream.send = lambda **fields: requests.put(request(**fields).SerializeToString())
        stream.close = lambda: (call.cancel(), requests.put(None))
        stream.finish = lambda: requests.put(None)
        stream.listen = lambda: go.put(True)
        if read:
            stream.listen()
        return stream

    def listen(self, method, metadata=(), **fields):
        """Begin a call that takes one request, and do not wait for its answers."""
        stream = self.stream(method, metadata)
        stream.send(**fields)
        stream.finish()
        return stream

    def watch(self, metadata=(), read=True, **fields):
        stream = self.stream("Watch", metadata, read)
        stream.send(create_request=fields)
        return stream
