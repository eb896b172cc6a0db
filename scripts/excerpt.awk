# SPDX-License-Identifier: GPL-2.0
#
# awk -v to=DIR -f excerpt.awk SCRIPT LIBRARY...: copy each shell library into DIR, without its
# comments. Of a function that SCRIPT does not name, keep only that it reads variables of SCRIPT.

FNR > 2 && /^[ \t]*#/ && !/# shellcheck source/ { next }

FNR == NR {
	for (n = split($0, words, /[^A-Za-z0-9_]+/); n; n--)
		named[words[n]]
	next
}

FNR == 1 {
	copy = FILENAME
	sub(/.*\//, to "/", copy)
}

/^[A-Za-z0-9_]+\(\) [{(]$/ { omitted = !(substr($1, 1, length($1) - 2) in named) }

!omitted {
	print >copy
	next
}

{
	gsub(/'[^']*'/, "")
	for (rest = $0; match(rest, /\$[{]?#?[A-Za-z_][A-Za-z0-9_]*/); rest = substr(rest, RSTART + 1)) {
		name = substr(rest, RSTART, RLENGTH)
		gsub(/[${#]/, "", name)
		if (name in named && !seen[copy, name]++)
			print ": \"$" name "\"" >copy
	}
}

/^[})]/ { omitted = 0 }
