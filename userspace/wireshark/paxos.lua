-- SPDX-License-Identifier: GPL-2.0
--
-- Wireshark dissector for the datagrams of paxos.ko, see uapi/linux/paxos_wire.h. It shows what a
-- message says, and checks neither its tag nor whether a node would accept it.
-- Wireshark 4.0 has Lua 5.2, which lacks operators for bits.

-- luacheck: read globals Proto ProtoField ProtoExpert DissectorTable UInt64 base expert

local VERSION = 6
local PORT = 3577
local TYPE_AT = 52
local LENGTH_AT = 54
local HEADER = 64
local TAG = 8
local TRAILER = 32
local FRAGMENT_SIZE = 1024
local LIVENESS = 64
local MEMBERSHIP = 4

local paxos = Proto("paxos", "paxos.ko")

local types = {
	"HELLO", "INIT", "PREPARE", "PROMISE", "ACCEPT", "ACCEPTED", "REFUSED", "DECIDED", "LEARN",
	"VALUES", "FETCH", "FRAGMENT", "HEARTBEAT", "BARRIER", "SUBMIT", "ANY", "FAST_ACCEPT",
	"FEATURES", "PATH", "PING", [LIVENESS] = "LIVENESS",
}
local states = { [0] = "configured", "adopted", "voting", "learning", "non-voting" }
local kinds = { "value", "no-op", "close", "membership", "expire", "topic", "lock" }
local refusals = { "ballot", "window", "trimmed", "full", "non-voting", "membership" }

local problems = {
	truncated = ProtoExpert.new("paxos.truncated", "The capture lacks the end of the datagram",
		expert.group.UNDECODED, expert.severity.NOTE),
	malformed = ProtoExpert.new("paxos.malformed", "The length does not fit the message",
		expert.group.MALFORMED, expert.severity.ERROR),
	unknown = ProtoExpert.new("paxos.unknown", "Unknown version or type",
		expert.group.UNDECODED, expert.severity.WARN),
}
paxos.experts = { problems.truncated, problems.malformed, problems.unknown }

-- The fields. Each has the filter name "paxos.NAME", and is the same in all types of messages.

local fields = {}

local function define(size, make, names, ...)
	for name in names:gmatch("%S+") do
		local field = ProtoField[make]("paxos." .. name, name:match("[^.]*$"), ...)

		fields[name] = { field = field, size = size, make = make }
		paxos.fields[name] = field
	end
end

define(1, "uint8", [[version sender voters jumps voter.node index options.quorum_1
	options.quorum_2 options.quorum_fast change.seats change.moved change.jumps seat.node
	seat.family successor priority]])
define(1, "uint8", "type", base.DEC, types)
define(1, "uint8", "state", base.DEC, states)
define(1, "uint8", "entry.kind", base.DEC, kinds)
define(1, "uint8", "reason", base.DEC, refusals)
define(2, "uint16", "length entries values further arrived entry.offset seat.port spacing")
define(2, "uint16", "key newest_key", base.HEX)
define(3, "uint24", "flush")
define(4, "uint32", [[group boot above asked stream entry.length options.window options.window_bytes
	options.alpha serial stamp cost]])
define(4, "uint32", "missing", base.HEX)
define(8, "uint64", [[membership sequence prefix trim saved batch seen from page upto first instance
	number point base epoch echo_number decided.first decided.upto entry.instance entry.sequence
	jump.last jump.next change.base]])
define(8, "uint64", [[tag hash nonce echo hears epoch_id run_id echo_run_id features options.voters
	entry.client entry.digest wanted]], base.HEX)
define(16, "bytes", "incarnation identity origin voter.incarnation seat.incarnation")
define(16, "bytes", "cipher.tag cipher.nonce")
define(nil, "bytes", "entry.bytes cipher.bytes")
define(24, "string", "release")
define(4, "ipv4", "seat.ipv4")
define(16, "ipv6", "seat.ipv6")
define(1, "bool", [[flags.universal flags.manual flags.journal flags.silenced flags.live
	flags.single flags.more flags.kept flags.again flags.run flags.batch flags.last flags.answer
	flags.resign flags.full flags.closed flags.drain options.fast entry.chosen entry.inline
	entry.next entry.part flags.lost flags.stop flags.votes flags.stream flags.encrypted
	flags.encrypt flags.voted flags.loyal flags.poll flags.lacks flags.round flags.keep]])

local ballots = "ballot highest follows promised decided.ballot entry.ballot change.highest"

define(8, "uint64", ballots)
for name in ballots:gmatch("%S+") do
	fields[name].ballot = true
end

local function ballot_text(ballot)
	if ballot == UInt64.max() then
		return "chosen"
	elseif ballot == UInt64(0) then
		return "none"
	end
	return string.format("%s.%d%s", tostring(ballot:rshift(17)),
		ballot:rshift(1):lower() % 0x10000, ballot:lower() % 2 == 0 and " fast" or "")
end

-- A reader "r" has the buffer "tvb", the offsets "at" and "stop", the "tree" that gets the fields,
-- and in "got" the latest value of each field. It raises an entry of "problems" to give up.

local function take(r, size)
	if r.at + size > r.stop then
		error(problems.malformed)
	elseif r.at + size > r.tvb:len() then
		error(problems.truncated)
	end
	r.at = r.at + size
	return r.tvb(r.at - size, size)
end

local function read_field(r, name)
	local f = fields[name]
	local range = take(r, f.size)
	local item = r.tree:add(f.field, range)

	if f.make == "uint64" then
		r.got[name] = range:uint64()
	elseif f.size <= 4 then
		r.got[name] = range:uint()
	end
	if f.ballot then
		item:append_text(" (" .. ballot_text(r.got[name]) .. ")")
	end
end

local function read_flags(r, prefix, names)
	local range = take(r, 1)
	local bits = range:uint()

	for name in names:gmatch("[^,]+") do
		r.got[prefix .. "." .. name] = bits % 2 == 1
		r.tree:add(fields[prefix .. "." .. name].field, range, bits % 2 == 1)
		bits = math.floor(bits / 2)
	end
end

-- Each word of a layout is a field, a number of bytes to skip, or a byte of flags. In "flags(a,b)",
-- the field flags.a is bit 0.
local function read(r, layout)
	for word in layout:gmatch("%S+") do
		local prefix, names = word:match("^(.*)%((.*)%)$")

		if prefix then
			read_flags(r, prefix, names)
		elseif fields[word] then
			read_field(r, word)
		else
			take(r, tonumber(word))
		end
	end
end

-- Puts into a subtree what a layout or a function reads. Returns the subtree.
local function nest(r, label, what, ...)
	local outer, start = r.tree, r.at
	local inner = outer:add(r.tvb(start, 0), label)

	r.tree = inner
	if type(what) == "string" then
		read(r, what)
	else
		what(r, ...)
	end
	r.tree = outer
	inner:set_len(r.at - start)
	return inner
end

-- Shows a field that the message leaves out, because it follows from other fields.
local function derive(r, name, value)
	local item = r.tree:add(fields[name].field, r.tvb(r.at - 1, 0), value)

	item:set_generated()
	if fields[name].ballot then
		item:append_text(" (" .. ballot_text(value) .. ")")
	end
	r.got[name] = value
end

local function read_options(r)
	nest(r, "options", [[options.voters options.window options.window_bytes options.alpha
		options.quorum_1 options.quorum_2 options.quorum_fast options(fast)]])
end

local function read_decided(r)
	nest(r, "decided", "decided.ballot decided.first decided.upto")
end

local function read_seat(r)
	read(r, "seat.node seat.family seat.port 4 seat.incarnation")
	read(r, r.got["seat.family"] == 4 and "seat.ipv4 12" or "seat.ipv6")
end

local function read_change(r)
	read(r, "change.base change.highest")
	read_options(r)
	read(r, "change.seats change.moved change.jumps 5")
	for _ = 1, r.got["change.seats"] do
		nest(r, "seat", read_seat)
	end
end

local function read_bytes(r, size)
	if size < 0 then
		error(problems.malformed)
	elseif size > 0 then
		r.tree:add(fields["entry.bytes"].field, take(r, size))
		take(r, -size % 8)
	end
end

local function read_entry(r)
	local got = r.got

	read(r, "entry.digest entry.length entry.kind entry(chosen,inline,next,part) entry.offset")
	if not got["entry.next"] then
		read(r, "entry.instance entry.ballot entry.client entry.sequence")
	elseif got["entry.instance"] then
		-- The entries of a SUBMIT all have the instance 0.
		derive(r, "entry.instance",
			got["entry.instance"] + (got["entry.instance"] == UInt64(0) and 0 or 1))
		derive(r, "entry.ballot", got["entry.ballot"])
		derive(r, "entry.client", got["entry.client"])
		derive(r, "entry.sequence", got["entry.sequence"] + 1)
	else
		error(problems.malformed)
	end
	if got["entry.part"] then
		read_bytes(r, math.min(got["entry.length"] - got["entry.offset"], r.stop - r.at))
	elseif got["entry.inline"] and got["entry.kind"] == MEMBERSHIP then
		nest(r, "change", read_change)
	elseif got["entry.inline"] then
		read_bytes(r, got["entry.length"])
	end
end

local function read_entries(r)
	for _ = 1, r.got.entries do
		nest(r, "entry", read_entry):append_text(" " .. tostring(r.got["entry.instance"]))
	end
end

local function read_founders(r)
	for _ = 1, r.got.voters do
		nest(r, "voter", "voter.node 7 voter.incarnation")
	end
	read(r, r.got.jumps > 0 and "origin" or "")
	for _ = 1, r.got.jumps do
		nest(r, "jump", "jump.last jump.next")
	end
end

local VID = "entry.client entry.sequence entry.digest"

local function read_vote(r, i)
	if i > 0 and r.got["flags.run"] then
		read(r, "entry.digest")
		derive(r, "entry.client", r.got["entry.client"])
		derive(r, "entry.sequence", r.got["entry.sequence"] + 1)
	else
		read(r, VID)
	end
	derive(r, "entry.instance", r.got.first + i)
end

local function read_votes(r)
	for i = 0, r.got.values - 1 do
		nest(r, "vote", read_vote, i):append_text(" " .. tostring(r.got["entry.instance"]))
	end
	read(r, r.got["flags.batch"] and "batch" or "")
end

local function read_fragments(r)
	read_bytes(r, math.min(r.got["entry.length"] - r.got.index * FRAGMENT_SIZE,
		(r.got.further + 1) * FRAGMENT_SIZE))
end

local function read_pull(r)
	read(r, r.at < r.stop and "wanted stream flags(lost,stop,votes) 3" or "")
end

local function skip_zeros(r)
	take(r, r.stop - r.at)
end

-- Each body is a list of layouts and functions.
local accept = { "ballot", read_decided, "entries flags(more,kept,again,voted) 5", read_entries }
local bodies = {
	HELLO = { read_options, [[prefix trim hash highest follows nonce echo hears saved batch seen
		state flags(manual,journal,silenced,encrypt) newest_key above]] },
	INIT = { read_options, "voters flags(live) jumps 5", read_founders },
	PREPARE = { "ballot nonce from page flags(single) 7" },
	PROMISE = { "ballot nonce from page upto trim entries flags(single,more) 5", read_entries },
	ACCEPT = accept,
	ACCEPTED = { "ballot first values flags(run,batch) 5", read_votes },
	REFUSED = { "ballot highest instance trim upto reason 7" },
	DECIDED = { read_decided },
	LEARN = { "from upto", read_pull },
	VALUES = { "prefix trim asked entries flags(last,stream) 1", read_entries },
	FETCH = { "entry.instance entry.ballot", VID, "missing 4" },
	FRAGMENT = { "entry.instance entry.ballot", VID, "entry.length entry.kind index further",
		read_fragments },
	HEARTBEAT = { "ballot number promised prefix", read_decided,
		"epoch_id flags(answer,resign,full) successor flush 3" },
	BARRIER = { "ballot number point flags(answer,loyal,poll,lacks) 7" },
	SUBMIT = { "ballot number base entries flags(answer,full,again,keep) 5", read_entries },
	ANY = { "ballot from upto flags(closed,drain) 7" },
	FAST_ACCEPT = accept,
	FEATURES = { "nonce features release flags(answer) 7" },
	PATH = { "nonce arrived 6", skip_zeros },
	PING = { "serial stamp cost priority flags(answer,round) spacing" },
}

-- The dissector has no key, so it shows only the parts.
local function read_encrypted(r, size)
	if size <= 0 then
		error(problems.malformed)
	end
	r.tree:add(fields["cipher.bytes"].field, take(r, size))
	read(r, "cipher.tag cipher.nonce")
end

local function read_message(r)
	local start, datagram_end = r.at, r.stop

	read(r, "version")
	if r.got.version ~= VERSION then
		error(problems.unknown)
	elseif start + TYPE_AT < r.tvb:len() and r.tvb(start + TYPE_AT, 1):uint() == LIVENESS then
		read(r, "1 key 4 run_id epoch number echo_run_id echo_number 4")
		read(r, "type flags(answer) length")
	else
		read(r, "sender key group incarnation identity membership boot")
		read(r, "type flags(universal,encrypted) length sequence")
	end
	if not types[r.got.type] then
		error(problems.unknown)
	elseif r.got["flags.encrypted"] then
		return read_encrypted(r, r.got.length - HEADER - TRAILER)
	end
	r.stop = math.min(start + r.got.length - TAG, datagram_end)
	for _, step in ipairs(bodies[types[r.got.type]] or {}) do
		if type(step) == "string" then
			read(r, step)
		else
			step(r)
		end
	end
	if r.at ~= start + r.got.length - TAG then
		error(problems.malformed)
	end
	r.stop = datagram_end
	read(r, "tag")
end

local function summary(got)
	local words = { types[got.type] or "?", got["flags.answer"] and "answer" or
		got["flags.encrypted"] and "encrypted" or nil }

	for _, name in ipairs({ "group", "sender", "ballot", "from", "first", "instance", "entries",
		"values", "entry.instance", "decided.upto", "prefix" }) do
		if got[name] then
			words[#words + 1] = name .. "=" ..
				(fields[name].ballot and ballot_text or tostring)(got[name])
		end
	end
	return table.concat(words, " ")
end

-- A datagram may be a bundle of HEARTBEATs. With segmentation offload, a capture on a node also
-- shows several datagrams of any type as one.
function paxos.dissector(tvb, pinfo, root)
	local at, said = 0, {}

	pinfo.cols.protocol = "PAXOS"
	while at < tvb:reported_len() do
		local tree = root:add(paxos, tvb(at, 0))
		local r = { tvb = tvb, at = at, stop = tvb:reported_len(), tree = tree, got = {} }
		local ok, problem = pcall(read_message, r)

		if type(problem) == "string" then
			error(problem, 0)
		end
		said[#said + 1] = summary(r.got)
		tree:append_text(", " .. said[#said])
		tree:set_len(r.at - at)
		if not ok then
			tree:add_proto_expert_info(problem)
			break
		end
		at = r.at
	end
	pinfo.cols.info = table.concat(said, "; ")
	return tvb:len()
end

DissectorTable.get("udp.port"):add(PORT, paxos)

-- A group may use any port.
paxos:register_heuristic("udp", function(tvb, pinfo, root)
	if tvb:len() < HEADER or tvb(0, 1):uint() ~= VERSION or not types[tvb(TYPE_AT, 1):uint()] then
		return false
	end
	local length = tvb(LENGTH_AT, 2):uint()

	if length < HEADER or length % 8 ~= 0 or length > tvb:reported_len() then
		return false
	end
	paxos.dissector(tvb, pinfo, root)
	return true
end)
