# SPDX-License-Identifier: GPL-2.0
#
# Turn the kernel's events into the lines of "trace". An empty line ends a batch of events.
#
# An event has only the id of a value, so the logs of the nodes give the bytes. Equal messages
# of a batch share a row. The times are in ms since the first event.

BEGIN {
	NODES = ENVIRON["NODES"] + 0
	ROWS_MAX = 500		# under load, the kernel's events never pause
	TOGETHER = 0.05		# seconds within which two nodes count as simultaneous
	VALUE_WIDTH = 20
}

function name_group(id,    node, command, line, word) {
	for (node = 1; node <= NODES && !(id in group_name); node++) {
		command = "paxosctl -n n" node " group show 2>/dev/null"
		while ((command | getline line) > 0)
			if (line ~ /^[A-Za-z0-9_.-]+ id [0-9]+ / && split(line, word))
				group_name[word[3]] = word[1]
		close(command)
	}
	if (!(id in group_name))
		group_name[id] = id
	return group_name[id]
}

# An entry of "log show" ends with its escaped bytes in quotes, if it has any.
function name_entry(line, kind,    bytes) {
	if (!match(line, / ".*"$/))
		return kind
	bytes = substr(line, RSTART + 2, RLENGTH - 3)
	if (length(bytes) > VALUE_WIDTH)
		return "\"" substr(bytes, 1, VALUE_WIDTH) "\"..."
	return "\"" bytes "\""
}

function read_log(group, node,    command, line, word, id) {
	command = "paxosctl -n n" node " log show " group " stale from " lowest[group]
	command = command " 2>/dev/null"
	while (unnamed[group] && (command | getline line) > 0) {
		split(line, word)
		id = word[4] " " word[5] " " word[6] " " word[7]
		if ((group, id) in value_name && value_name[group, id] == id) {
			value_name[group, id] = name_entry(line, word[8])
			unnamed[group]--
		}
	}
	close(command)
}

# Returns the id of the event's value, which is also its name until a log has given a better one.
function note_value(group,    id) {
	if (!f["entries"])
		return ""
	if (f["client"] ~ /^0+$/)
		return value_name[group, "no-op"] = "no-op"
	id = "client " f["client"] " sequence " f["sequence"]
	if (!((group, id) in value_name)) {
		value_name[group, id] = id
		unnamed[group]++
	}
	if (f["instance"] && (!(group in lowest) || f["instance"] + 0 < lowest[group] + 0))
		lowest[group] = f["instance"]
	return id
}

# "@" stands for the name of the value.
function describe_content(    more) {
	if (f["type"] == "refused" && f["refusal"] == "ballot")
		return ", has promised " f["promised"]
	if (f["type"] == "refused")
		return ", cause: " f["refusal"]
	if (!f["entries"])
		return f["type"] == "promise" ? ", no vote" : ""
	more = f["entries"] > 1 ? " and " (f["entries"] - 1) " more" : ""
	if (f["type"] != "promise")
		return ", @" more
	return (f["voted"] == "0.0" ? ", has learned @" : ", voted for @ at " f["voted"]) more
}

function describe_message(    text) {
	text = sprintf("%-8s", toupper(f["type"]))
	if (f["ballot"] != "0.0")
		text = text " ballot " f["ballot"]
	if (f["instance"])
		text = text " instance " f["instance"]
	text = text describe_content()
	sub(/ *,/, ",", text)
	return text
}

function add_row(group, text, id) {
	rows++
	row[rows, "time"] = time
	row[rows, "context"] = context
	row[rows, "group"] = group
	row[rows, "text"] = text
	row[rows, "id"] = id
}

function continues_row(group, text, id) {
	return row[rows, "group"] == group && row[rows, "text"] == text && row[rows, "id"] == id &&
	       row[rows, "context"] == context && time - row[rows, "time"] < TOGETHER
}

function insert_sorted(list, node,    nodes, n, i, result) {
	for (n = split(list, nodes, ","); n && nodes[n] + 0 > node + 0; n--)
		result = "," nodes[n] result
	result = node result
	for (i = n; i; i--)
		result = nodes[i] "," result
	return result
}

function add_message(group,    text, id, key) {
	text = describe_message()
	id = note_value(group)
	key = group SUBSEP f["sender"] SUBSEP f["node"] SUBSEP text SUBSEP id
	if (key in row_of) {
		row[row_of[key], "count"]++
		row[row_of[key], "repeated"] = 1
		return
	}
	if (continues_row(group, text, id) && row[rows, "from"] == f["sender"]) {
		row[rows, "to"] = insert_sorted(row[rows, "to"], f["node"])
	} else if (continues_row(group, text, id) && row[rows, "to"] == f["node"]) {
		row[rows, "from"] = insert_sorted(row[rows, "from"], f["sender"])
	} else {
		add_row(group, text, id)
		row[rows, "from"] = f["sender"]
		row[rows, "to"] = f["node"]
	}
	row[rows, "count"]++
	row_of[key] = rows
}

function add_decision(group,    text) {
	text = "node " f["node"] " has learned instance " f["first"]
	add_row(group, text (f["upto"] == f["first"] ? "" : " to " f["upto"]), "")
}

function print_row(i,    group, text, at, count) {
	group = row[i, "group"]
	text = row[i, "text"]
	# sub() would interpret the characters & and \ of a value.
	if ((at = index(text, "@")))
		text = substr(text, 1, at - 1) value_name[group, row[i, "id"]] substr(text, at + 1)
	if (row[i, "from"] != "")
		text = sprintf("%8s ", row[i, "from"] " -> " row[i, "to"]) text
	if (row[i, "repeated"])
		count = row[i, "count"] "x"
	if (group != "demo")
		text = group ": " text
	printf "%8.1f %4s %-58s %s\n", 1000 * (row[i, "time"] - start), count, text,
	       row[i, "context"]
}

function end_batch(    group, node, i) {
	for (group in lowest)
		for (node = 1; node <= NODES && unnamed[group]; node++)
			read_log(group, node)
	for (i = 1; i <= rows; i++)
		print_row(i)
	rows = 0
	delete row
	delete row_of
	delete lowest
	delete unnamed
	delete value_name
}

!NF || /LOST/ || rows >= ROWS_MAX {
	end_batch()
}

/LOST/

# The context is the task, unless the third flag says softirq.
match($0, /[^ ]+ +[0-9.]+: paxos_(receive|decided): /) {
	context = $1
	sub(/-[0-9]+$/, "", context)
	$0 = substr($0, RSTART)
	if (substr($1, 3, 1) == "s")
		context = "softirq"
	time = $2 + 0
	if (!start)
		start = time
	for (i = 4; i <= NF; i++) {
		split($i, pair, "=")
		f[pair[1]] = pair[2]
	}
	if ($3 == "paxos_decided:")
		add_decision(name_group(f["group"]))
	else
		add_message(name_group(f["group"]))
}
