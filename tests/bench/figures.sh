# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# FIGURES=1: measure the rows that the README and the manual show, and write their tables. Each row
# is at once added to the file $kept, so a later run on the same sources measures only the others.
# tests/bench/run sources this file.

# shellcheck disable=SC2034,SC2154	# the variables are those of tests/bench/run

# Print a checksum of the files that can change a figure.
sources_sum() (
	set -o pipefail
	cd "$top" && git ls-files -z --cached --others --exclude-standard -- Kbuild kmod uapi \
		userspace tests/{bench,vm} scripts/{module,unpack} \
		':!userspace/'{man,python,tests} ':!tests/bench/'{limits.sh,tables,latency-plot} |
		sort -zu | xargs -0 sha256sum | sha256sum | cut -c 1-16
)

# Print the latest result of each row.
kept_rows() {
	jq -sc 'INDEX([ .system, .outstanding ])[]' "$kept"
}

# figures_begin [PREFIX...]: set $kept, and set $names to the rows that this run measures
figures_begin() {
	local option list

	for option in NODES BYTES OUTSTANDING COUNT MTU CPU KERNEL SHORT MAIN SCENES PROFILE; do
		[ -z "${!option:-}" ] || die "FIGURES=1 has the method of the manual: leave out $option"
	done
	kept=$out/figures.$(sources_sum) && mkdir -p "$out" && touch "$kept" || exit 1
	if [ $# -eq 0 ]; then
		list=$(kept_rows | jq -s . | "$top/tests/bench/tables" --missing) || exit 1
	else
		list=$(picked "$@" | grep -Fxf <("$top/tests/bench/tables" --missing <<<'[]')) ||
			die "no row of the manual begins with '$*'"
	fi
	read -ra names <<<"${list//$'\n'/ }"
}

# figures_end MISSED_A_LIMIT [PREFIX...]: a run of some rows only says which others are missing
figures_end() {
	local said

	if [ "$1" != 0 ]; then
		echo "# no table is written: FIGURES=1 T='ROW\$' measures a row again"
		return
	fi
	if [ $# -gt 1 ]; then
		"$top/tests/bench/tables" --missing <"$build/bench.json" |
			xargs -r echo '# still to measure:'
		return
	fi
	said=$({
		"$top/tests/bench/tables" <"$build/bench.json" &&
			"$top/tests/bench/latency-plot" <"$build/bench.json" >"$out/latency.svg" &&
			cp "$out/latency.svg" "$top/Documentation/"
	} 2>&1)
	result $? 'write the tables and the plot' "$said"
}
