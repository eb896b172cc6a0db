# SPDX-License-Identifier: ((GPL-2.0 WITH Linux-syscall-note) OR BSD-3-Clause)
---
name: paxos
protocol: genetlink-legacy
uapi-header: linux/paxos.h
c-family-name: paxos-genl-name
c-version-name: paxos-genl-version
max-by-define: true
kernel-policy: per-op
doc: >-
  Groups of hosts that agree on one sequence of values by Paxos. The kernel runs the
  acceptor and the learner. A program decides which node proposes. A request identifies
  its group by name, by id, or by both. Replies contain both. Documentation/overview.rst
  explains the terms.

definitions:
  -
    type: const
    name: default-port
    value: 3577
    doc: UDP port of a member if the port attribute is absent.
  -
    type: const
    name: name-max
    value: 31
    doc: Length of the longest group name in bytes, without the terminating zero.
  -
    type: const
    name: dev-max
    value: 15
    doc: Length of the longest device name in bytes, without the terminating zero.
  -
    type: const
    name: dscp-max
    value: 63
    doc: Highest differentiated services code point.
  -
    type: const
    name: key-len
    value: 32
    doc: Length of a key in bytes.
  -
    type: const
    name: nonces-len
    value: 32
    doc: Total length in bytes of the two nonces for the transfer of a snapshot.
  -
    type: const
    name: path-max
    value: 4095
    doc: Length of the longest path in bytes, without the terminating zero.
  -
    type: const
    name: value-max
    value: 32768
    doc: Length of the longest value in bytes.
  -
    type: const
    name: node-max
    value: 64
    doc: Highest node id.
  -
    type: const
    name: voters-max
    value: 15
    doc: Highest number of voters of a group.
  -
    type: const
    name: scrub-min
    value: 1000
    doc: Shortest interval between two scrubs in ms.
  -
    type: const
    name: scrub-default
    value: 3600000
    doc: Default interval between two scrubs in ms.
  -
    type: const
    name: scrub-max
    value: 2678400000
    doc: Longest interval between two scrubs in ms, which is 31 days.
  -
    type: enum
    name: store
    doc: Storage for promises and votes.
    value-start: 1
    entries:
      -
        name: volatile
        doc: Memory. A node that restarts loses its promises and votes.
      -
        name: journal
        doc: A file or a block device. Promises and votes survive a power cut.
  -
    type: enum
    name: auth
    doc: Authentication of datagrams.
    value-start: 1
    entries:
      -
        name: none
        doc: >-
          No key. The tag of a datagram only detects damage, so any host that can send
          from a member's address can forge datagrams.
      -
        name: key
        doc: A key that all members share. Hosts without the key cannot forge datagrams.
  -
    type: enum
    name: role
    doc: Configured role of a node.
    value-start: 1
    entries:
      -
        name: voter
        doc: Acceptor and learner.
      -
        name: learner
        doc: Learner only.
  -
    type: enum
    name: state
    doc: State of a node in its group.
    entries:
      -
        name: configured
        doc: The node does not know the identity of the group yet.
      -
        name: adopted
        doc: >-
          The node knows the identity of the group, but has not yet learned that every
          voter knows it, too.
      -
        name: voting
        doc: The node is a voter and votes.
      -
        name: learning
        doc: The node is configured as a learner.
      -
        name: non-voting
        doc: >-
          The node is configured as a voter, but only learns, for example because it
          lost its promises and votes.
      -
        name: reading
        doc: >-
          The node is reading its journal. Meanwhile the group only accepts group-get,
          member-get, leader-get, counter-get and group-del.
      -
        name: starting
        doc: >-
          The node has read its journal. It begins to vote after a quorum of the voters
          has answered its HELLO messages.
      -
        name: failed
        doc: The node cannot use its journal, so it does not vote.
  -
    type: enum
    name: kind
    doc: Kind of a log entry.
    value-start: 1
    entries:
      -
        name: value
        doc: A value of an application.
      -
        name: no-op
        doc: No value. Fills an instance that would otherwise stay undecided.
      -
        name: close
        doc: End of the client's session.
      -
        name: membership
        doc: >-
          A change of the membership, in the format of struct paxos_wire_change.
      -
        name: expire
        doc: >-
          End of idle sessions. The entry contains a list of these sessions, with the
          client and the last sequence of each. The attribute sequence has a special
          meaning in this kind of entry. It holds the number of an old instance, which
          is called the horizon. Each listed session was last used before the horizon.
      -
        name: topic
        doc: >-
          A value with a topic. The first byte of the entry is the length of the topic's
          name. The name follows, and then the value.
      -
        name: lock
        doc: >-
          A request for a lock or an election. The kernel does not interpret the bytes
          of the entry.
  -
    type: enum
    name: trim-policy
    name-prefix: paxos-trim-
    doc: When the log of a node is to be trimmed.
    value-start: 1
    entries:
      -
        name: manual
        doc: Trim only when an operator requests it.
      -
        name: keep
        doc: Trim all but the newest instances. The attribute keep says how many stay.
      -
        name: after-snapshot
        doc: Trim up to the last snapshot of the application.
      -
        name: auto
        doc: >-
          Trim the oldest entries when the log needs room, but never above the last
          snapshot of an application.
  -
    type: enum
    name: cause
    doc: Reason why a node may not propose. Later releases may add reasons.
    value-start: 1
    entries:
      -
        name: not-started
        doc: The group has not started at this node, or not at every voter.
      -
        name: learner
        doc: This node is a learner.
      -
        name: state-lost
        doc: This node has lost its state, and waits for its vote.
      -
        name: reading
        doc: This node is reading its journal.
      -
        name: restarted
        doc: This node has restarted, and waits for the answers of a quorum.
      -
        name: removed
        doc: This node was removed from the group.
      -
        name: majority-lost
        doc: Too many voters have lost their state.
      -
        name: superseded
        doc: The group was recovered on another node.
      -
        name: other-identity
        doc: The members have another identity than the journal.
      -
        name: journal-bad
        doc: The journal is damaged or an old copy, and must be replaced.
      -
        name: journal-failed
        doc: The journal could not be read or written.
      -
        name: journal-hangs
        doc: A write to the journal has not ended for seconds.
      -
        name: cloned
        doc: The machine was cloned or restored while it ran.
  -
    type: flags
    name: fault
    doc: Lasting sign that values are in conflict or lost. The journal stores it.
    entries:
      -
        name: diverged
        doc: This node has raised the alarm divergence or disagreement.
      -
        name: equivocation
        doc: This node has raised the alarm equivocation.
      -
        name: old-votes
        doc: >-
          This node was voting when its journal was found to be an old copy. This fault
          ends only with that journal.
  -
    type: enum
    name: standing
    doc: Whether a node with the fault diverged has the log of the majority.
    value-start: 1
    entries:
      -
        name: confirmed
        doc: A majority of the voters has matched the node's running hash.
      -
        name: unconfirmed
        doc: >-
          A majority may still do so. Barriers, submissions and changes of the membership
          fail with EAGAIN.
      -
        name: outvoted
        doc: >-
          Too many voters have another log, or have lost their state. These requests fail
          with ENOTRECOVERABLE.
  -
    type: enum
    name: refusal
    doc: Reason why a member refused a ballot.
    value-start: 1
    entries:
      -
        name: ballot
        doc: The member promised a higher ballot.
      -
        name: window
        doc: The instance is above the member's window.
      -
        name: trimmed
        doc: The member has trimmed the instance.
      -
        name: full
        doc: The member's log is full and must be trimmed.
      -
        name: non-voting
        doc: The member does not vote, for example because it lost its promises and votes.
      -
        name: membership
        doc: The member uses a different membership than this node.
  -
    type: enum
    name: alarm
    doc: Condition that an operator must know about.
    value-start: 1
    entries:
      -
        name: equivocation
        doc: Two different values were proposed for one instance at the same ballot.
      -
        name: disagreement
        doc: Two different values are chosen for one instance.
      -
        name: divergence
        doc: >-
          A member and this node have different running hashes for the same decided
          prefix.
      -
        name: log-filling
        doc: The log is three quarters full.
      -
        name: trimmed-away
        doc: >-
          This node needs a snapshot to catch up. The reachable members that are ahead
          have all trimmed the next instance that this node needs.
      -
        name: ballot-leap
        doc: A member sent a ballot that is too high to be valid.
      -
        name: stalled
        doc: Values are pending, but the leader has decided none for several seconds.
      -
        name: dead
        doc: >-
          Too many voters lost their promises and votes, so the group cannot decide any
          more.
      -
        name: twins
        doc: Two hosts use the same node id.
      -
        name: rivals
        doc: The group was recovered separately at two nodes, so there are now two groups.
      -
        name: journal-failed
        doc: The node cannot use its journal, or its machine was cloned, so it does not vote.
      -
        name: journal-old
        doc: >-
          A member knows of writes that this node's journal lacks. The journal is
          therefore an old copy, and the node does not vote.
  -
    type: enum
    name: grant-end
    name-prefix: paxos-grant-
    doc: Reason why a node stopped leading.
    value-start: 1
    entries:
      -
        name: resigned
        doc: >-
          The program that owns the ballot deleted it or closed its socket, or an
          operator sent leader-resign.
      -
        name: outbid
        doc: The node received a higher ballot.
      -
        name: not-renewed
        doc: The program that owns the ballot did not renew the grant in time.
      -
        name: alone
        doc: Fewer voters than a quorum answered in time.
      -
        name: stalled
        doc: >-
          Values were pending, but none was decided for several seconds, although a
          quorum of the other voters had room in their logs.
      -
        name: membership
        doc: A new membership is in force, and the node needs a new ballot for it.
      -
        name: non-voting
        doc: >-
          The node stopped voting, for example because its journal has failed or is an
          old copy.

attribute-sets:
  -
    name: group
    name-prefix: paxos-a-group-
    doc: A group at this node.
    attributes:
      -
        name: id
        type: u32
        doc: The group's id on the wire.
      -
        name: name
        type: string
        checks:
          max-len: name-max
        doc: The group's name on this host.
      -
        name: node
        type: u32
        checks:
          min: 1
          max: node-max
        doc: >-
          This node's id. In alarm-ntf, the id of a node that is involved, if there is
          one. Usually this is the member whose message raised the alarm.
      -
        name: ipv4
        type: u32
        byte-order: big-endian
        display-hint: ipv4
        doc: Local IPv4 address.
      -
        name: ipv6
        type: binary
        checks:
          exact-len: 16
        display-hint: ipv6
        doc: Local IPv6 address.
      -
        name: port
        type: u16
        byte-order: big-endian
        doc: Local UDP port.
      -
        name: store
        type: u32
        enum: store
      -
        name: auth
        type: u32
        enum: auth
      -
        name: role
        type: u32
        enum: role
        doc: Configured role of this node.
      -
        name: window
        type: u32
        doc: Number of instances above the decided prefix that may be in progress.
      -
        name: window-bytes
        type: u32
        doc: Limit in bytes for the total length of the values that are in progress.
      -
        name: log-size
        type: u64
        doc: Memory limit of the log in bytes, including the window and metadata.
      -
        name: quorum-1
        type: u32
        doc: Number of promises that make a quorum.
      -
        name: quorum-2
        type: u32
        doc: Number of votes that make a quorum.
      -
        name: state
        type: u32
        enum: state
      -
        name: identity
        type: binary
        checks:
          exact-len: 16
        doc: >-
          Identity of the group, from group-init or from the last group-recover. Absent
          until this node knows the identity.
      -
        name: incarnation
        type: binary
        checks:
          exact-len: 16
        doc: >-
          Random id of this node's promises, votes and log. A node that loses them gets
          a new incarnation.
      -
        name: membership
        type: u64
        doc: >-
          Instance at which the present membership was decided. If group-init made the
          membership, this is 0. If group-recover made it, this is the last instance
          that the recovery kept.
      -
        name: prefix
        type: u64
        doc: Decided prefix. This node knows the values of all instances up to this one.
      -
        name: trim
        type: u64
        doc: Last trimmed instance.
      -
        name: hash
        type: u64
        doc: Running hash of the log up to the prefix.
      -
        name: promised
        type: u64
        doc: Ballot that this node promised for all instances.
      -
        name: highest
        type: u64
        doc: Highest ballot that this node knows.
      -
        name: log-used
        type: u64
        doc: Number of bytes of memory that the log uses.
      -
        name: why
        type: string
        doc: Reason why this node may not propose; absent if it may.
      -
        name: to
        type: u64
        doc: For group-trim, the last instance to trim.
      -
        name: force
        type: flag
        doc: >-
          For group-trim, trim even if no quorum of the voters is known to have the
          instances. For group-set with a key, stop accepting the old key at once. For
          group-set with an address, use the new address at once.
      -
        name: alarm
        type: u32
        enum: alarm
      -
        name: instance
        type: u64
        doc: >-
          For alarm-ntf, the instance that the alarm is about. For group-recover, the
          highest instance that this node or a member is known to have used.
      -
        name: voters
        type: u32
        doc: Number of configured voters, including this node if it is one.
      -
        name: heartbeat
        type: u32
        doc: Time in ms between two heartbeats of a leader.
      -
        name: timeout-min
        type: u32
        doc: Shortest election timeout in ms.
      -
        name: timeout-max
        type: u32
        doc: Longest election timeout in ms.
      -
        name: key
        type: binary
        checks:
          exact-len: key-len
        doc: >-
          Key of the group. Required in group-new if the attribute auth has the value
          key. Never in replies.
      -
        name: key-file
        type: string
        checks:
          max-len: path-max
        doc: >-
          Path of the file from which the key was read. The kernel only stores and
          reports the path.
      -
        name: key-missing
        type: u64
        doc: >-
          Bit N - 1 is set if the messages of member N show that this member lacks this
          node's newest key.
      -
        name: preparing
        type: u32
        doc: >-
          This node sends its promise in pages, each with the votes for one range of
          instances. When another node prepares a ballot, it requests these pages in
          order. The attribute says how many ms ago that node last requested a further
          page. It is absent if no other node has requested a page of the present
          promise.
      -
        name: next-membership
        type: u64
        doc: >-
          Instance at which the next membership was decided. Only present while that
          membership is decided but not yet in force.
      -
        name: manual-return
        type: flag
        doc: >-
          If this node loses its promises and votes, the leader does not automatically
          let it vote again.
      -
        name: moving
        type: flag
        doc: >-
          This node is moving to a new address, and some members may not know that
          address yet. See group-set.
      -
        name: journal-fd
        type: u32
        doc: >-
          File descriptor of the journal. Required if the attribute store has the value
          journal. Open the file with O_RDWR, O_DIRECT and O_DSYNC. The caller needs
          CAP_SYS_ADMIN. Never in replies.
      -
        name: journal-file
        type: string
        checks:
          max-len: path-max
        doc: Path of the journal. The kernel only stores and reports the path.
      -
        name: journal-size
        type: u64
        doc: Length of the journal in bytes.
      -
        name: saved
        type: u64
        doc: Instance up to which the journal contains the chosen values.
      -
        name: write-time
        type: u32
        doc: Time in ms that the last write to the journal took.
      -
        name: boot
        type: u32
        doc: Number of times that this node has started with this journal.
      -
        name: trim-policy
        type: u32
        enum: trim-policy
        doc: >-
          The kernel only stores and reports the policy. A program carries it out by
          sending group-trim.
      -
        name: keep
        type: u64
        doc: Number of instances that stay in the log if trim-policy is keep.
      -
        name: needs-snapshot
        type: flag
        doc: >-
          This node needs a snapshot to catch up. The reachable members that are ahead
          have all trimmed the next instance that this node needs.
      -
        name: closed
        type: u64
        doc: >-
          Instance of the last entry whose kind is close, 0 if there is none. Entries
          above the decided prefix do not count. If this node has installed a snapshot
          or started from a trimmed journal, it has not seen the older entries. Any of
          those entries may be of this kind. So the node reports the instance of the
          last unseen entry, until it sees a later entry of this kind.
      -
        name: horizon
        type: u64
        doc: >-
          Highest horizon that this node knows. Each expire entry names an old instance,
          its horizon, and ends only sessions that were last used before that instance.
          No expire entry at or below the decided prefix has a higher horizon than this
          attribute.
      -
        name: locked
        type: u64
        doc: >-
          Instance of the last entry whose kind is lock, 0 if there is none. Entries
          above the decided prefix do not count. If this node has installed a snapshot
          or started from a trimmed journal, it has not seen the older entries. Any of
          those entries may be of this kind. So the node reports the instance of the
          last unseen entry, until it sees a later entry of this kind.
      -
        name: fast
        type: flag
        doc: >-
          The group uses fast rounds, in which members send values straight to the
          voters.
      -
        name: quorum-fast
        type: u32
        doc: Number of votes that make a quorum in a fast round.
      -
        name: fast-ballot
        type: u64
        doc: Fast ballot of the leader. Absent while the leader runs classic rounds.
      -
        name: dev
        type: string
        checks:
          max-len: dev-max
        doc: >-
          Name of the network device or VRF through which this node sends and receives.
          Absent or empty for any device. In group-set it needs a new local address or
          port, and the device stays as it is if the attribute is absent.
      -
        name: dscp
        type: u32
        doc: Differentiated services code point of this node's packets, 0 by default.
      -
        name: fwmark
        type: u32
        doc: Firewall mark of this node's packets, 0 by default.
      -
        name: public-ipv4
        type: u32
        byte-order: big-endian
        display-hint: ipv4
        doc: >-
          Address at which the members reach this node, if NAT translates it to the local
          address. Absent without NAT. In group-set it needs the local address, and stays as
          it is if the attribute is absent; a value equal to the local address removes it.
      -
        name: public-ipv6
        type: binary
        checks:
          exact-len: 16
        display-hint: ipv6
        doc: Like public-ipv4.
      -
        name: public-port
        type: u16
        byte-order: big-endian
        doc: UDP port of the public address, 3577 by default.
      -
        name: misplaced
        type: flag
        doc: The last entry of the log that lists this node has another address for it.
      -
        name: cause
        type: u32
        enum: cause
        doc: The reason in the attribute why, for programs.
      -
        name: encrypt
        type: u32
        checks:
          max: 1
        doc: >-
          With 1, this node sends and takes only encrypted datagrams. The members take the
          setting for stored, so store it first. With 0, the node opts out of encryption.
          A node with a key and with neither value takes 1 by itself, 5 s after all members
          have reported that they can and want to encrypt.
      -
        name: encrypt-missing
        type: u64
        doc: >-
          If encrypt is 1, the members that are not known to have it too. Bit 0 stands for
          node 1. Absent if there are none, like the next two.
      -
        name: encrypt-differs
        type: u64
        doc: The members whose setting encrypt is known to differ from that of this node.
      -
        name: encrypt-unable
        type: u64
        doc: >-
          The members that are not known to have the cipher. Without force, group-set
          refuses encrypt while there are any.
      -
        name: queue-dropped
        type: u64
        doc: >-
          Time in ms since the counter queue-drops of the network namespace last rose;
          absent if that counter is 0.
      -
        name: scrub
        type: u32
        doc: >-
          Interval in ms at which the stored data of this node is to be verified, from
          scrub-min to scrub-max; 0 = only on request.
      -
        name: scrub-request
        type: u64
        doc: >-
          Number of the last group-scrub, absent if there was none since the group was
          added. The first number is random, and each request raises it by one.
      -
        name: faults
        type: u32
        enum: fault
        doc: The lasting faults of this node; absent if there is none.
      -
        name: standing
        type: u32
        enum: standing
        doc: Present with the fault diverged, like the next three attributes.
      -
        name: diverged-at
        type: u64
        doc: >-
          The logs have differed at or below this instance. A start or a snapshot raises
          it to the decided prefix.
      -
        name: matching
        type: u64
        doc: >-
          Bit N - 1 is set for this node, and if the running hash of member N has matched
          at or above diverged-at.
      -
        name: differing
        type: u64
        doc: Bit N - 1 is set if the hash of member N has differed at the last comparison.
      -
        name: scrub-done
        type: u64
        doc: Bytes of the journal that the running scrub has checked, absent if none runs.
      -
        name: scrub-total
        type: u64
        doc: Bytes of the journal that the running scrub has to check.
      -
        name: scrub-served
        type: u64
        doc: Value of scrub-request when the last scrub of the journal that has ended began.
      -
        name: scrub-found
        type: u32
        doc: Number of repairs that this scrub has caused.
      -
        name: scrub-error
        type: u32
        doc: Positive errno that has kept this scrub from checking the journal, or 0.
      -
        name: scrub-completed
        type: u64
        doc: >-
          When a start or a scrub last read the whole journal, in ms since 1970. Without a
          journal, all attributes from scrub-done to journal-repairs are absent.
      -
        name: journal-unreadable
        type: u32
        doc: Number of reads that failed then, in blocks that the node does not need.
      -
        name: journal-repairs
        type: u32
        doc: How often the node has repaired this journal. The journal stores the number.
      -
        name: scrub-waited
        type: u64
        doc: Time in ms for which the scrub has waited for its present read, absent if it has none.
      -
        name: encrypt-awaited
        type: u64
        doc: >-
          If this node has a key and no value for encrypt, the nodes that keep it from
          encrypting, itself included. Absent if there are none.
      -
        name: encrypt-due
        type: flag
        doc: This node is about to take encrypt by itself. Store the setting now.
  -
    name: member
    name-prefix: paxos-a-member-
    doc: Another node of a group.
    attributes:
      -
        name: group-id
        type: u32
      -
        name: group-name
        type: string
        checks:
          max-len: name-max
      -
        name: node
        type: u32
        checks:
          min: 1
          max: node-max
      -
        name: ipv4
        type: u32
        byte-order: big-endian
        display-hint: ipv4
      -
        name: ipv6
        type: binary
        checks:
          exact-len: 16
        display-hint: ipv6
      -
        name: port
        type: u16
        byte-order: big-endian
      -
        name: role
        type: u32
        enum: role
      -
        name: state
        type: u32
        enum: state
        doc: State that the member reported last.
      -
        name: incarnation
        type: binary
        checks:
          exact-len: 16
      -
        name: prefix
        type: u64
      -
        name: trim
        type: u64
      -
        name: heard
        type: u64
        doc: >-
          Time in ms since the last HELLO message from the member; absent if there was
          none.
      -
        name: follows
        type: u64
        doc: >-
          Ballot of the leader that the member follows, or the member's own ballot if it
          leads. 0 if the member has no leader. Absent if there was no HELLO message
          from the member.
      -
        name: answered
        type: u64
        doc: >-
          Time in ms since the member last answered a HELLO message of this node; absent
          if the member has never answered. An answer shows that datagrams pass in both
          directions.
      -
        name: stranger
        type: flag
        doc: >-
          The member belongs to a group with the same id but another identity. For
          example, one of the two groups was made from the other by group-recover.
      -
        name: lag
        type: u64
        doc: >-
          Number of instances by which the member's decided prefix was behind this
          node's decided prefix. This node computes the number each time a HELLO message
          arrives from the member.
      -
        name: counts
        type: flag
        doc: >-
          The member's votes count towards a quorum. For that, the membership must list
          the member with its present incarnation. The flag is absent if the member is a
          stranger, or if it reports that it cannot use its journal.
      -
        name: twins
        type: flag
        doc: >-
          Two hosts have used the member's node id in the last 3.5 seconds.
      -
        name: saved
        type: u64
        doc: >-
          Instance up to which the member's journal contains the chosen values; absent
          if the member has no journal.
      -
        name: version
        type: string
        doc: >-
          Version of the member's module; absent if the member has not told it since
          it last started.
      -
        name: leaves
        type: flag
        doc: >-
          A change has removed the member from the voters, and this node will soon
          forget it.
      -
        name: round-trip
        type: u32
        doc: >-
          Last measured round-trip time to the member in microseconds; absent if none
          was measured.
      -
        name: no-journal
        type: flag
        doc: >-
          The member reports that it cannot use its journal. For example, its disk hangs
          or has failed.
      -
        name: no-trains
        type: flag
        doc: >-
          Packets with UDP segmentation do not reach the member, so this node sends it
          single datagrams.
      -
        name: loss
        type: u32
        doc: >-
          Datagrams in 1,000 that were lost to and from the member in the last minute;
          absent unless this node has seen lasting loss.
      -
        name: outdated
        type: flag
        doc: >-
          The member has reported a version before 0.8, so this node drops its datagrams
          until it restarts.
      -
        name: diverged
        type: flag
        doc: In member-compared, the running hashes differ.
  -
    name: entry
    name-prefix: paxos-a-entry-
    doc: A decided instance of the log.
    attributes:
      -
        name: group-id
        type: u32
      -
        name: group-name
        type: string
        checks:
          max-len: name-max
      -
        name: instance
        type: u64
      -
        name: upto
        type: u64
        doc: Last instance of the range.
      -
        name: client
        type: u64
        doc: Id of the client that made the value.
      -
        name: sequence
        type: u64
        doc: Number that the client gave the value. Numbers begin at 1.
      -
        name: digest
        type: u64
        doc: Keyed hash of kind, length and bytes of the value.
      -
        name: kind
        type: u32
        enum: kind
      -
        name: length
        type: u32
        doc: Length of the value in bytes.
      -
        name: value
        type: binary
        doc: The value, at most value-max bytes.
      -
        name: hash
        type: u64
        doc: Running hash of the log up to this instance.
      -
        name: trimmed
        type: u64
        doc: >-
          The last trimmed instance. Only present if a dump skips requested instances
          because they are trimmed.
      -
        name: previous
        type: u64
        doc: >-
          Instance of the previous entry in the log. A recovery of the group leaves a
          gap in the instance numbers. Only the first entry after such a gap has this
          attribute.
  -
    name: vote
    name-prefix: paxos-a-vote-
    doc: >-
      A voter's last vote in an instance, or the value that is chosen for that instance.
    attributes:
      -
        name: instance
        type: u64
      -
        name: ballot
        type: u64
        doc: Ballot of the vote.
      -
        name: client
        type: u64
      -
        name: sequence
        type: u64
      -
        name: digest
        type: u64
      -
        name: kind
        type: u32
        enum: kind
      -
        name: length
        type: u32
      -
        name: chosen
        type: flag
        doc: The value is known to be chosen.
  -
    name: ballot
    name-prefix: paxos-a-ballot-
    doc: A ballot that a netlink socket owns, and the voters' answers to that ballot.
    attributes:
      -
        name: group-id
        type: u32
      -
        name: group-name
        type: string
        checks:
          max-len: name-max
      -
        name: ballot
        type: u64
      -
        name: above
        type: u64
        doc: For ballot-get, the new ballot must be higher than this ballot.
      -
        name: instance
        type: u64
        doc: >-
          For ballot-prepare, the first instance to prepare. For ballot-grant, the first
          instance for new values. Elsewhere, the instance of the value or of the
          refusal.
      -
        name: single
        type: flag
        doc: Prepare only this instance, not those above it.
      -
        name: next
        type: u64
        doc: Lowest instance whose value is not known to be chosen.
      -
        name: voters
        type: u32
      -
        name: quorum-1
        type: u32
      -
        name: quorum-2
        type: u32
      -
        name: node
        type: u32
        doc: Voter that answered.
      -
        name: from
        type: u64
        doc: >-
          First instance of this page of a promise. A page is the part of a promise that
          reports the votes for one range of instances.
      -
        name: upto
        type: u64
        doc: >-
          In promise-ntf, the last instance of the page, or 2^64 - 1 if the page covers
          all later instances. For a granted ballot, chosen-ntf does not report single
          values. Instead, this attribute says that the log is decided up to this
          instance. In that case, the attribute is always below the first instance of
          the grant. The reason is that the owner of the ballot proposes only for
          instances below that first instance.
      -
        name: trim
        type: u64
        doc: Last instance that the voter has trimmed.
      -
        name: vote
        type: nest
        nested-attributes: vote
        multi-attr: true
        doc: A vote in the promise, without the bytes of its value.
      -
        name: whole
        type: flag
        doc: The promise of the voter is complete with this page.
      -
        name: quorum
        type: flag
        doc: The kernel has complete promises from a quorum of the voters.
      -
        name: refusal
        type: u32
        enum: refusal
      -
        name: highest
        type: u64
        doc: >-
          In refused-ntf, the highest ballot that the member has promised, 0 if there is
          none. In grant-ntf, the higher ballot that ended the grant; absent if the
          grant ended for another reason.
      -
        name: client
        type: u64
      -
        name: sequence
        type: u64
      -
        name: digest
        type: u64
      -
        name: kind
        type: u32
        enum: kind
      -
        name: value
        type: binary
        doc: The value, at most value-max bytes.
      -
        name: why
        type: u32
        enum: grant-end
      -
        name: quorum-fast
        type: u32
  -
    name: leader
    name-prefix: paxos-a-leader-
    doc: Leader of a group, as this node knows it.
    attributes:
      -
        name: group-id
        type: u32
      -
        name: group-name
        type: string
        checks:
          max-len: name-max
      -
        name: node
        type: u32
        doc: Id of the leader; absent if there is none.
      -
        name: ballot
        type: u64
        doc: Ballot of the leader; absent if there is none.
      -
        name: heard
        type: u64
        doc: >-
          Time in ms since the leader's last heartbeat, or since the last LIVENESS
          message that replaced a heartbeat. Absent if there is no leader.
      -
        name: first
        type: u64
        doc: >-
          First instance of the grant. The attributes first, next, number and quorum are
          present only if this node leads.
      -
        name: next
        type: u64
        doc: Instance of the next value.
      -
        name: number
        type: u64
        doc: Number of heartbeats that this node sent as the leader.
      -
        name: quorum
        type: u64
        doc: Time in ms since a quorum of voters last answered.
      -
        name: followed
        type: u32
        doc: >-
          Id of a leader that another member follows. Only present if this node itself
          follows no leader.
      -
        name: relay
        type: u32
        doc: >-
          Id of the member that forwards this node's values to the leader that is named
          in the attribute followed. Present only if that attribute is present.
      -
        name: successor
        type: u32
        doc: >-
          Id of the voter that should lead next. In leader-ntf only if the leader was
          another node and has named a successor when it resigned, or if the leader
          remains a voter after a change of the voters. It is then its own successor.
        checks:
          min: 1
          max: 64
      -
        name: round-trip
        type: u32
        doc: >-
          Time in ms that a candidate should add to its waits, for the leader's path to the
          farthest voter. Absent on a local network.
      -
        name: priority
        type: u32
        checks:
          max: 255
        doc: Priority of the candidate; absent or 0 if it takes no part in placement.
      -
        name: drain
        type: flag
        doc: The leader holds its values back until its queues are empty, and then measures.
      -
        name: duration
        type: u32
        doc: Time in ms from now; absent or 0 ends an earlier request.
      -
        name: costs
        type: binary
        doc: >-
          One u32 for each node id from 1 to 64, with the microseconds in which that voter
          reaches a quorum, 0 if that is not known. The attributes costs, priorities and
          behind are present only while the voters measure.
      -
        name: priorities
        type: binary
        doc: >-
          One u8 for each node id, with the priority of its candidate, 0 if the node must
          not be handed the lead.
      -
        name: behind
        type: u64
        doc: Bit mask of the voters that have not caught up; bit 0 stands for node 1.
      -
        name: loaded
        type: flag
        doc: The values of this node fill a link, which may have raised its cost.
      -
        name: latencies
        type: binary
        doc: >-
          One u32 for each node id, with the mean microseconds that the recent writes and reads
          would take if that voter led. It is 0 if that is not known, as at a follower. Present
          together with costs.
      -
        name: candidate
        type: u32
        checks:
          max: 255
        doc: >-
          Priority in elections of the candidate at this node; absent if none runs. In
          leader-offer, it defaults to the attribute priority.
      -
        name: expected
        type: flag
        doc: In leader-ntf, the successor is this node, and leader-expect has announced that.
  -
    name: barrier
    name-prefix: paxos-a-barrier-
    doc: A linearizable read that waits for this node to catch up.
    attributes:
      -
        name: group-id
        type: u32
      -
        name: group-name
        type: string
        checks:
          max-len: name-max
      -
        name: cookie
        type: u64
        doc: >-
          Number that the caller chooses for its request. The event barrier-ntf repeats
          the number.
      -
        name: instance
        type: u64
        doc: >-
          The reader must read the log up to this instance. This node's decided prefix
          has already reached this instance. If any node reported a value as decided
          before the request, that value is at or below this instance.
  -
    name: submit
    name-prefix: paxos-a-submit-
    doc: Values that a client submits, and their completions.
    attributes:
      -
        name: group-id
        type: u32
      -
        name: group-name
        type: string
        checks:
          max-len: name-max
      -
        name: client
        type: u64
        doc: Id of the client that made the values, not 0.
      -
        name: sequence
        type: u64
        doc: >-
          Number that the client gives the first value, at least 1. Each further value
          of the request gets the next number.
      -
        name: value
        type: binary
        multi-attr: true
        doc: The value, at most value-max bytes.
      -
        name: run
        type: nest
        nested-attributes: run
        multi-attr: true
        doc: Completed values with consecutive sequences at consecutive instances.
      -
        name: kind
        type: u32
        enum: kind
        doc: >-
          Kind of all values in the request. The allowed kinds are value, topic, lock,
          expire and close. The default is value. If the kind is close, leave out the
          attribute value.
  -
    name: run
    name-prefix: paxos-a-run-
    doc: Values with consecutive sequences at consecutive instances.
    attributes:
      -
        name: sequence
        type: u64
        doc: Sequence of the first value.
      -
        name: instance
        type: u64
        doc: >-
          Instance of the first value. 0 means that the outcome is unknown, because this
          node has installed a snapshot, or because the group was deleted at this node.
      -
        name: count
        type: u32
        doc: Number of values.
  -
    name: channel
    name-prefix: paxos-a-channel-
    doc: A file descriptor for submitting values and reading the log.
    attributes:
      -
        name: group-id
        type: u32
      -
        name: group-name
        type: string
        checks:
          max-len: name-max
      -
        name: fd
        type: s32
        doc: >-
          File descriptor in the process that sent the request. See
          linux/paxos_channel.h.
      -
        name: rights
        type: u32
        checks:
          min: 1
          max: 3
        doc: >-
          What the descriptor allows: 1 = submit, 2 = read, 3 = both. The default is 1.
  -
    name: counter
    name-prefix: paxos-a-counter-
    doc: Counters of a group, or of the network namespace if no group is named.
    attributes:
      -
        name: group-id
        type: u32
      -
        name: group-name
        type: string
        checks:
          max-len: name-max
      -
        name: counter
        type: nest
        nested-attributes: count
        multi-attr: true
      -
        name: histogram
        type: nest
        nested-attributes: histogram
        multi-attr: true
  -
    name: histogram
    name-prefix: paxos-a-histogram-
    doc: Durations in a group at this node, in microseconds.
    attributes:
      -
        name: name
        type: string
        doc: >-
          "commit" for the time from the submission of a value at this node to its
          decision at this node, or "journal-write" for a write with its flush.
      -
        name: sum
        type: u64
        doc: Sum of all durations.
      -
        name: limit
        type: u32
        doc: >-
          Upper limit of the first bucket. Each further bucket doubles the limit, and
          the last bucket has none.
      -
        name: bucket
        type: u64
        multi-attr: true
        doc: Number of durations in one bucket; the shortest durations come first.
  -
    name: count
    name-prefix: paxos-a-count-
    doc: Name and value of a counter.
    attributes:
      -
        name: name
        type: string
      -
        name: value
        type: u64
  -
    name: snapshot
    name-prefix: paxos-a-snapshot-
    doc: >-
      The base of a snapshot (the part that the kernel provides), and the key for the
      transfer of a snapshot.
    attributes:
      -
        name: group-id
        type: u32
      -
        name: group-name
        type: string
        checks:
          max-len: name-max
      -
        name: instance
        type: u64
        doc: Last instance that the snapshot covers.
      -
        name: base
        type: binary
        doc: A struct paxos_base of linux/paxos_snapshot.h.
      -
        name: nonces
        type: binary
        checks:
          exact-len: nonces-len
        doc: >-
          Random bytes. The first half comes from the node that receives the snapshot.
          The second half comes from the node that sends the snapshot.
      -
        name: key-id
        type: u32
        doc: >-
          Id of one of the group's keys. The kernel derives the key for the transfer
          from that key. The default is the key that this node uses for sending.
      -
        name: key
        type: binary
        checks:
          exact-len: key-len
        doc: Key for one transfer of a snapshot.
      -
        name: encrypted
        type: flag
        doc: >-
          The caller encrypts the transfer. While this node encrypts its datagrams, a
          request without the flag fails with EPROTONOSUPPORT.

operations:
  list:
    -
      name: group-get
      doc: Get a group, or dump all groups of the namespace.
      attribute-set: group
      do:
        request:
          attributes: &group-key
            - id
            - name
        reply: &group-reply
          attributes: &group-all
            - id
            - name
            - node
            - ipv4
            - ipv6
            - port
            - store
            - auth
            - key-file
            - key-missing
            - role
            - window
            - window-bytes
            - log-size
            - quorum-1
            - quorum-2
            - voters
            - state
            - identity
            - incarnation
            - membership
            - next-membership
            - prefix
            - trim
            - hash
            - promised
            - preparing
            - highest
            - log-used
            - why
            - heartbeat
            - timeout-min
            - timeout-max
            - manual-return
            - moving
            - journal-file
            - journal-size
            - saved
            - write-time
            - boot
            - trim-policy
            - keep
            - needs-snapshot
            - closed
            - horizon
            - locked
            - fast
            - quorum-fast
            - fast-ballot
            - dev
            - dscp
            - fwmark
            - public-ipv4
            - public-ipv6
            - public-port
            - misplaced
            - cause
            - encrypt
            - encrypt-missing
            - encrypt-differs
            - encrypt-unable
            - queue-dropped
            - scrub
            - scrub-request
            - faults
            - standing
            - diverged-at
            - matching
            - differing
            - scrub-done
            - scrub-total
            - scrub-served
            - scrub-found
            - scrub-error
            - scrub-completed
            - journal-unreadable
            - journal-repairs
            - scrub-waited
            - encrypt-awaited
            - encrypt-due
      dump:
        reply: *group-reply
    -
      name: group-new
      doc: Add a group. It has no identity until group-init.
      attribute-set: group
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - id
            - name
            - node
            - ipv4
            - ipv6
            - port
            - store
            - auth
            - key
            - key-file
            - role
            - window
            - window-bytes
            - log-size
            - quorum-1
            - quorum-2
            - heartbeat
            - timeout-min
            - timeout-max
            - manual-return
            - journal-fd
            - journal-file
            - trim-policy
            - keep
            - fast
            - quorum-fast
            - dev
            - dscp
            - fwmark
            - public-ipv4
            - public-ipv6
            - public-port
            - encrypt
            - scrub
    -
      name: group-set
      doc: >-
        Change the log size, the trim policy, the timing, the key, the dscp, the fwmark,
        encrypt, scrub or the local address of a running group. After changing the address, send the
        request member-role with this node's id and its present role. That request writes
        the new address to the log, where the members find it. The node sends from the
        old address until the members know the new one. If group-set has the flag force,
        the node uses the new address at once. With journal-size, the journal grows to
        that length, which its file or device must have; this needs CAP_SYS_ADMIN. The
        request returns at once, and group-get reports the length when it is durable.
      attribute-set: group
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - id
            - name
            - ipv4
            - ipv6
            - port
            - log-size
            - heartbeat
            - timeout-min
            - timeout-max
            - key
            - key-file
            - force
            - trim-policy
            - keep
            - dev
            - dscp
            - fwmark
            - public-ipv4
            - public-ipv6
            - public-port
            - journal-size
            - encrypt
            - scrub
    -
      name: group-del
      doc: >-
        Delete a group at this node, and free its memory. If the group has a journal,
        the node's state stays in that journal.
      attribute-set: group
      flags: [uns-admin-perm]
      do:
        request:
          attributes: *group-key
    -
      name: group-init
      doc: >-
        Initialise the group on all voters, and compute its identity. Every voter must
        be running. The request returns at once, and the event group-ntf reports each
        change of the state.
      attribute-set: group
      flags: [uns-admin-perm]
      do:
        request:
          attributes: *group-key
    -
      name: group-trim
      doc: Trim the log up to an instance.
      attribute-set: group
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - id
            - name
            - to
            - force
    -
      name: group-ntf
      doc: A group was added, or its state changed.
      notify: group-get
      mcgrp: events
    -
      name: group-del-ntf
      doc: A group was deleted.
      attribute-set: group
      mcgrp: events
      event:
        attributes: *group-key
    -
      name: alarm-ntf
      doc: An operator must act on a condition of a group.
      attribute-set: group
      mcgrp: events
      event:
        attributes:
          - id
          - name
          - alarm
          - node
          - instance
    -
      name: member-get
      doc: >-
        Get a member, or dump the members of one group or of all groups. Members are the
        other nodes of a group, so this node is not listed.
      attribute-set: member
      do:
        request:
          attributes:
            - group-id
            - group-name
            - node
        reply: &member-reply
          attributes: &member-all
            - group-id
            - group-name
            - node
            - ipv4
            - ipv6
            - port
            - role
            - state
            - incarnation
            - prefix
            - trim
            - heard
            - follows
            - answered
            - stranger
            - saved
            - lag
            - counts
            - twins
            - version
            - leaves
            - round-trip
            - no-journal
            - no-trains
            - loss
            - outdated
      dump:
        request:
          attributes:
            - group-id
            - group-name
        reply: *member-reply
    -
      name: member-new
      doc: >-
        Add a member. After group-init, the log determines which nodes are voters, and
        this request cannot change that. If the node is one of these voters, the role
        must be voter. Otherwise the role must be learner. To get a new voter, first add
        the node as a learner. Then make it a voter with member-role.
      attribute-set: member
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - node
            - ipv4
            - ipv6
            - port
            - role
    -
      name: member-set
      doc: Change a member's address.
      attribute-set: member
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - node
            - ipv4
            - ipv6
            - port
    -
      name: member-del
      doc: Delete a member.
      attribute-set: member
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - node
    -
      name: member-ntf
      doc: A member was added, or its state changed.
      attribute-set: member
      mcgrp: events
      event:
        attributes: *member-all
    -
      name: member-del-ntf
      doc: A member was deleted.
      attribute-set: member
      mcgrp: events
      event:
        attributes:
          - group-id
          - group-name
          - node
    -
      name: entry-get
      doc: >-
        Get a decided instance, or dump a range of decided instances. By default, the
        range ends at the decided prefix.
      attribute-set: entry
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - instance
        reply: &entry-reply
          attributes: &entry-all
            - group-id
            - group-name
            - instance
            - client
            - sequence
            - digest
            - kind
            - length
            - value
            - hash
            - trimmed
            - previous
      dump:
        request:
          attributes:
            - group-id
            - group-name
            - instance
            - upto
        reply: *entry-reply
    -
      name: decided-ntf
      doc: The decided prefix rose. Read the values with entry-get.
      attribute-set: entry
      mcgrp: decided
      event:
        attributes:
          - group-id
          - group-name
          - instance
          - upto
    -
      name: ballot-get
      doc: >-
        Get a new ballot. The requesting socket owns the ballot until the socket sends
        ballot-del or is closed.
      attribute-set: ballot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - above
        reply:
          attributes:
            - group-id
            - group-name
            - ballot
            - next
            - voters
            - quorum-1
            - quorum-2
            - quorum-fast
    -
      name: ballot-prepare
      doc: >-
        Send PREPARE for a ballot. This socket receives the answers as the events
        promise-ntf and refused-ntf.
      attribute-set: ballot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - ballot
            - instance
            - single
    -
      name: ballot-accept
      doc: >-
        Ask the voters to accept a value for an instance. A quorum must have sent
        complete promises for the ballot. For a new value, set the attributes client,
        sequence and value. For a value that a promise reported, set client, sequence
        and digest. For a no-op, set only kind. For a close, set kind, client and
        sequence.
      attribute-set: ballot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - ballot
            - instance
            - client
            - sequence
            - digest
            - kind
            - value
    -
      name: ballot-del
      doc: Drop a ballot. The node sends no more messages for this ballot.
      attribute-set: ballot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - ballot
    -
      name: promise-ntf
      doc: A voter sent a page of its promise. Only for the owner of the ballot.
      attribute-set: ballot
      event:
        attributes:
          - group-id
          - group-name
          - ballot
          - node
          - from
          - upto
          - trim
          - vote
          - whole
          - quorum
    -
      name: refused-ntf
      doc: A member refused a ballot. Only for the owner of the ballot.
      attribute-set: ballot
      event:
        attributes:
          - group-id
          - group-name
          - ballot
          - node
          - instance
          - refusal
          - highest
    -
      name: chosen-ntf
      doc: >-
        A value is now chosen for an instance for which the owner of a ballot is
        proposing. The chosen value may come from another proposer. Only for the owner
        of the ballot.
      attribute-set: ballot
      event:
        attributes:
          - group-id
          - group-name
          - ballot
          - upto
          - instance
          - client
          - sequence
          - digest
          - kind
    -
      name: counter-get
      doc: >-
        Get the counters of a group, or dump the counters of all groups and of the
        network namespace. The message for the namespace has no group-id and no
        group-name.
      attribute-set: counter
      do:
        request:
          attributes:
            - group-id
            - group-name
        reply: &counter-reply
          attributes:
            - group-id
            - group-name
            - counter
            - histogram
      dump:
        reply: *counter-reply
    -
      name: ballot-grant
      doc: >-
        Let this node lead with a prepared ballot. The kernel assigns new values to the
        given instance and to those above it. A quorum must have sent complete promises
        for all these instances. The grant ends when the ballot is dropped, or when
        ballot-renew does not come in time. The enum grant-end lists the other reasons.
      attribute-set: ballot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - ballot
            - instance
    -
      name: ballot-renew
      doc: >-
        Renew the grant of a ballot. Send this request every second, because the grant
        ends three seconds after the last renewal.
      attribute-set: ballot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - ballot
    -
      name: grant-ntf
      doc: >-
        The grant of a ballot ended, so this node stopped leading. Only for the owner of
        the ballot.
      attribute-set: ballot
      event:
        attributes:
          - group-id
          - group-name
          - ballot
          - why
          - highest
    -
      name: leader-get
      doc: Get the leader of a group, or dump the leaders of all groups.
      attribute-set: leader
      do:
        request:
          attributes:
            - group-id
            - group-name
        reply: &leader-reply
          attributes:
            - group-id
            - group-name
            - node
            - ballot
            - heard
            - first
            - next
            - number
            - quorum
            - followed
            - relay
            - round-trip
            - costs
            - priorities
            - behind
            - loaded
            - latencies
            - candidate
      dump:
        reply: *leader-reply
    -
      name: leader-resign
      doc: Stop leading at this node. grant-ntf informs the owner of the ballot.
      attribute-set: leader
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - successor
    -
      name: leader-ask
      doc: >-
        Ask every member which leader it follows. member-ntf reports each answer. An
        answer also shows that datagrams pass in both directions.
      attribute-set: leader
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
    -
      name: leader-ntf
      doc: The group has a new leader, or no longer has a leader.
      attribute-set: leader
      mcgrp: events
      event:
        attributes:
          - group-id
          - group-name
          - node
          - ballot
          - successor
          - round-trip
          - expected
    -
      name: barrier
      doc: >-
        Begin a linearizable read. The event barrier-ntf arrives when this node has
        caught up. Its log then has every value that any node had reported as decided
        before this request. While there is no leader, the event is delayed.
      attribute-set: barrier
      flags: [uns-admin-perm]
      do:
        request: &barrier-request
          attributes:
            - group-id
            - group-name
            - cookie
    -
      name: barrier-del
      doc: Cancel a barrier. Closing the socket cancels all of its barriers.
      attribute-set: barrier
      flags: [uns-admin-perm]
      do:
        request: *barrier-request
    -
      name: barrier-ntf
      doc: A barrier is complete. Only for the socket that requested it.
      attribute-set: barrier
      event:
        attributes:
          - group-id
          - group-name
          - cookie
          - instance
    -
      name: submit
      doc: >-
        Submit values. The kernel sends them to the leader as soon as there is a leader.
        The kernel takes either all values of the request or none. When this node learns
        that values are decided, it sends submitted-ntf to this socket. The caller does
        not have to ask for a netlink ACK. EAGAIN means that this node has too many
        values in flight, or has no free memory at the moment. In that case, try again
        after a completion has arrived or after a short pause.
      attribute-set: submit
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - client
            - sequence
            - value
            - kind
    -
      name: submitted-ntf
      doc: >-
        Values of a client are complete. Either they are decided, or this node can no
        longer find out whether they will be. Only for the socket that submitted them.
      attribute-set: submit
      event:
        attributes:
          - group-id
          - group-name
          - client
          - run
    -
      name: channel
      doc: >-
        Open a file descriptor for the group. With it, one system call both submits
        values and reads completions. If its rights allow, it also reads the log. The
        descriptor stays open after this socket closes.
      attribute-set: channel
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - rights
        reply:
          attributes:
            - group-id
            - group-name
            - fd
    -
      name: member-role
      doc: >-
        Change the role of a node in a running group, through an entry in the log. To
        remove a voter from the group, send the request without a role. When the change
        is decided, this socket receives submitted-ntf. The change takes effect some
        instances later, see next-membership. The change has no effect if a competing
        change was decided first.
      attribute-set: member
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - node
            - role
    -
      name: group-recover
      doc: >-
        Make a new group out of this node's log, after too many voters have lost their
        promises and votes. The first request only contacts the members, and fails with
        EAGAIN. Repeat the request. It keeps failing with EAGAIN until the members have
        had time to answer. In the reply, the attribute prefix is this node's decided
        prefix. The attribute instance is the highest instance that this node or a
        member is known to have used. In the request, instance is the number of the new
        group's first instance, and ERANGE means that the old group may have used it. The
        default is the next multiple of 2^32.
      attribute-set: group
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - id
            - name
            - instance
        reply:
          attributes:
            - id
            - name
            - prefix
            - instance
    -
      name: base-get
      doc: >-
        Get the base for a snapshot at an instance. The instance must be between the
        trim point and the decided prefix, both included.
      attribute-set: snapshot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - instance
        reply:
          attributes:
            - group-id
            - group-name
            - base
    -
      name: base-check
      doc: >-
        Check that a base is from the log of this group, and fail with ESTALE if it is
        not. The request changes nothing.
      attribute-set: snapshot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - instance
            - base
    -
      name: base-set
      doc: >-
        Install the base of a snapshot, so that the log continues after the base's
        instance. Store the snapshot first, because the node will never deliver the
        instances that the snapshot covers. Fails with EEXIST if the node has already
        decided these instances. A node that does not know the group's identity yet
        takes the identity from the base. The node does so before it installs the base's
        membership. If that installation fails, the request fails, but the node keeps
        the identity.
      attribute-set: snapshot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - instance
            - base
    -
      name: transfer-key-get
      doc: >-
        Derive the key for one transfer of a snapshot. The inputs are a key of the
        group, the group's identity and two nonces.
      attribute-set: snapshot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - nonces
            - key-id
            - encrypted
        reply:
          attributes:
            - group-id
            - group-name
            - key-id
            - key
    -
      name: group-fast
      doc: >-
        Turn fast rounds on or off in a running group. They are turned on if the request
        has the flag fast, and are turned off otherwise. This is a change of the
        membership. When the change is decided, this socket receives submitted-ntf.
      attribute-set: group
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - id
            - name
            - fast
    -
      name: base-adopt
      doc: >-
        Like base-check, but a node that does not know the group's identity yet takes it
        from the base. The log stays as it is.
      attribute-set: snapshot
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - instance
            - base
    -
      name: entry-restore
      doc: >-
        Put an entry from a backup into the log, as the next decided instance. The node
        must have the group's identity, must be no voter, and must never have heard a
        member. Afterwards, check the running hash with base-check. EAGAIN means that
        there is no free memory at the moment.
      attribute-set: entry
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - instance
            - client
            - sequence
            - kind
            - value
    -
      name: leader-offer
      doc: >-
        Report that a candidate runs at this node. The report counts for 3.5 seconds. Only
        a leader with such a candidate lets the voters measure their paths. The reply is
        that of leader-get.
      attribute-set: leader
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - priority
            - drain
            - candidate
        reply: *leader-reply
    -
      name: leader-abstain
      doc: >-
        Keep placement from handing the lead to this node for some time. The node can
        still win an election.
      attribute-set: leader
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - duration
    -
      name: group-scrub
      doc: >-
        Ask for a scrub of this node now. The request raises scrub-request. The module then
        scrubs the journal, and programs that watch the number scrub their own files.
      attribute-set: group
      flags: [uns-admin-perm]
      do:
        request:
          attributes: *group-key
        reply:
          attributes:
            - id
            - name
            - scrub-request
    -
      name: group-clear
      doc: >-
        Clear the faults diverged and equivocation of this node. EBUSY means that a member
        that is up has another log, or that no majority has this node's log.
      attribute-set: group
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - id
            - name
    -
      name: leader-expect
      doc: >-
        Announce that the leader will resign to this node within 10 seconds. The candidate then
        takes over at once, whatever its priority. ESRCH means that no candidate runs, and EBUSY
        that the node is being rebuilt, has no room in its log, or waits for its journal.
      attribute-set: leader
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
    -
      name: member-compared
      doc: >-
        Report whether the member has this node's running hash at the instance prefix. The
        kernel cannot compare an instance that either node has trimmed. The result counts like
        that of a HELLO message.
      attribute-set: member
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - group-id
            - group-name
            - node
            - prefix
            - diverged
    -
      name: group-copy
      doc: >-
        Report that this node takes a snapshot of a member that has the fault diverged. The
        node gets that fault too. Until group-clear, only member-role gives it a vote back.
      attribute-set: group
      flags: [uns-admin-perm]
      do:
        request:
          attributes:
            - id
            - name

mcast-groups:
  list:
    -
      name: decided
    -
      name: events
