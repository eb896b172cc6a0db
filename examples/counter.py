# SPDX-License-Identifier: GPL-2.0
import paxos


class Counter(paxos.StateMachine):
    topic, count = 'counter', 0

    def apply(self, entry: paxos.Entry) -> int:
        self.count += entry.value == b'+'
        return self.count

    def save(self, file: paxos.File) -> None:
        file.write(b'%d\n' % self.count)

    def load(self, file: paxos.File, position: paxos.Position) -> None:
        self.count = int(file.read())


with paxos.Log('demo', Counter()) as log:
    print(log.execute(b'+'))
