# SPDX-License-Identifier: GPL-2.0
#
# awk -f manual.awk PAGE...: print the literal blocks of pages in reStructuredText or Markdown, and
# the examples of a manual page. Each line of the output is "PAGE.N LINE", for the N-th block.
#
# A command is one line that begins with its prompt. The lines after it are its output. A block
# without prompts is a script: one command, with CR between its lines. A command that running text
# quotes is in the block "PAGE.0".

function end_block(    i, prompts, plain, text) {
	while (count && lines[count] == "")
		count--
	for (i = 1; i <= count; i++) {
		prompts += lines[i] ~ /^([a-z]*#|\$) /
		plain += lines[i] ~ /^paxosctl /
	}
	number += count > 0
	for (i = 1; i <= count; i++) {
		text = text lines[i]
		if (!prompts && plain < count && i < count) {
			text = text "\r"
		} else if (sub(/\\$/, "", text) || text ~ /\|$/) {
			sub(/^[ \t]+/, " ", lines[i + 1])
		} else {
			print page "." number, (prompts ? "" : "# ") text
			text = ""
		}
	}
	count = inside = 0
}

function end_page(    parts, n, i) {
	end_block()
	gsub(/ +/, " ", prose)
	n = split(prose, parts, quote)
	for (i = 2; i < n; i += 2)
		if (sub(/^paxosctl /, "", parts[i]) ||
		    parts[i] ~ /^[a-z]+ ([a-z]+ )?(demo|NAME)( |$)/)
			print page ".0 # paxosctl " parts[i]
	prose = ""
	number = 0
}

FNR == 1 {
	end_page()
	page = kind = FILENAME
	gsub(/.*\/|\.[^.]*$/, "", page)
	sub(/.*\./, "", kind)
	quote = kind == "md" ? "`" : "``"
}

kind == "8" {
	if (/^\.SH/)
		examples = $2 == "EXAMPLES"
	if (/^\.(fi|EE)/)
		end_block()
	gsub(/\\-/, "-")
	gsub(/\\\(aq/, "'")
	gsub(/\\e/, "\\\\")
	if (inside)
		lines[++count] = $0
	if (examples && /^\.(nf|EX)/)
		inside = 1
	next
}

/^```/ {
	end_block()
	fence = fence ? "" : $0
	next
}

fence {
	if (fence != "```text")
		lines[++count] = $0
	next
}

inside || (kind == "md" && /^    /) {
	match($0, /^ */)
	if (!count)
		margin = RLENGTH
	if ($0 == "" || (RLENGTH >= margin && RLENGTH > outer)) {
		if (count || $0 != "")
			lines[++count] = substr($0, margin + 1)
		inside = 1
		next
	}
	end_block()
}

{
	prose = prose " " $0
}

kind == "rst" && (/^ *\.\. code(-block)?::/ || (/::$/ && !/^ *\.\. /)) {
	match($0, /^ */)
	outer = RLENGTH
	inside = 1
}

kind == "md" {
	outer = 0
}

END {
	end_page()
}
