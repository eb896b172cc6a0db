# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154	# scripts/check shares its variables
#
# The plan of "make check-changed": the tests that the rows "gate" of tests/parts name for an edit,
# as far as they fit into a limit of CPU time. An item of the plan is PART, or PART:WORD for one of
# its runs.

minutes_with_kmod=90
minutes_without_kmod=45
minutes_for_edited_tests=22

declare -A run_seconds	# of each PART:WORD
declare -A cost		# of each part that is in the plan, in seconds
declare -A selected	# T=... for a part of which only some runs are in the plan
declare -A is_taken	# for each item that is in the plan
taken=()		# the same items, the most important first
wanted=()		# the items, whether they fit or not
sum=0			# the seconds of the plan

# Set $changed to the files in EDITED, or else to those that differ from BASE.
find_changes() {
	local base=${BASE:-} name

	if [ -n "${EDITED:-}" ]; then
		changed=$(xargs -n 1 realpath -ms --relative-to=. <<<"$EDITED") || exit
		while read -r name; do
			[ -f "$name" ] ||
				die "invalid EDITED \"$name\": expected files of this tree"
		done <<<"$changed"
		return
	fi
	git rev-parse --git-dir >/dev/null || die 'this needs a clone: use "make check-all"'
	[ -n "$base" ] || base=$(git merge-base HEAD '@{upstream}' 2>/dev/null ||
		git merge-base HEAD main 2>/dev/null || echo HEAD)
	git cat-file -e "$base^{commit}" 2>/dev/null ||
		die "invalid BASE \"$base\": expected a commit"
	changed=$(set -o pipefail && {
		git diff -z --name-only --no-renames --relative "$base" -- &&
			git ls-files -z --others --exclude-standard
	} | tr '\0' '\n') || exit
	echo "Files that differ from $(git rev-parse --short "$base"): $(grep -c . <<<"$changed")"
}

# is_changed PATHS: one of these has a file of $changed
is_changed() {
	[ -n "$1" ] && grep -qE "$(regex_of <<<"$1")" <<<"$changed"
}

# is_voided PART: an input of all its runs has changed
is_voided() {
	is_changed "tests/parts ${path_sets[always]} ${part_paths[$1]}"
}

# changed_runs PART [+]: print "SECONDS ITEM" for its runs that read a file of $changed. With +,
# only their marked paths count.
changed_runs() {
	[ -n "${part_runs[$1]:-}" ] || return 0
	awk -v part="$1" -v mark="${2:-}" '
	function has_changed(path,	regex, file) {
		if (path !~ /[*]/)
			return path in changed
		regex = "^" path "$"
		gsub(/[*]/, "[^/]*", regex)
		for (file in changed)
			if (file ~ regex)
				return 1
		return 0
	}

	NR == FNR {
		for (; $0 != ""; sub("/?[^/]*$", ""))
			changed[$0]
		next
	}

	$1 != "-" {
		for (i = 3; i <= NF; i++) {
			if (!sub(/^[+]/, "", $i) && mark)
				continue
			if (!($i in known))
				known[$i] = has_changed($i)
			if (known[$i]) {
				print $2, part ":" $1
				next
			}
		}
	}' <(echo "$changed") - <<<"${part_runs[$1]}"
}

cheapest_first() {
	sort -sn -k 1,1 | cut -d ' ' -f 2
}

# is_measured PART: it has passed on this host, and it has no runs with estimates of their own
is_measured() {
	[[ -n $recording && -z ${part_runs[$1]:-} ]] && grep -qsxE '[0-9]+' "$costs/$1"
}

# seconds_of PART: without its runs
seconds_of() {
	if is_measured "$1"; then
		cat "$costs/$1"
	else
		echo "${part_seconds[$1]}"
	fi
}

# edited_tests SECONDS: print the items whose marked paths have changed. A part that alone takes
# longer would displace most others, so tests/parts has a shorter form of it.
edited_tests() {
	local name seconds

	for name in "${part_names[@]}"; do
		[[ ${part_runs[$name]:-} != *' +'* ]] || changed_runs "$name" +
		[[ ${part_paths[$name]} == *' +'* ]] || continue
		is_changed "$(marked_paths "$name")" || continue
		seconds=$(seconds_of "$name")
		((seconds > $1)) || echo "$seconds $name"
	done | cheapest_first
}

# Print the items of the rows "gate" that apply to $changed, in their order.
gate_items() {
	local row item items name
	local -A voided

	for row in "${gate_rows[@]}"; do
		is_changed "${row%%|*}" || continue
		read -ra items <<<"${row#*|}"
		for item in "${items[@]}"; do
			name=${item%%:*}
			if [ "$item" = edited ]; then
				echo "$edited"
			elif [[ $item == "$name" && -n ${part_runs[$name]:-} ]]; then
				changed_runs "$name" | cheapest_first
			else
				[ -n "${voided[$name]:-}" ] ||
					voided[$name]=$(is_voided "$name"; echo $?)
				[ "${voided[$name]}" != 0 ] || echo "$item"
			fi
		done
	done
}

# take ITEM SECONDS: add the item to the plan, unless the plan would then exceed so many seconds
take() {
	local name=${1%%:*} need=${run_seconds[$1]:-0}

	[ -z "${is_taken[$1]:-}" ] || return 0
	[ -n "${cost[$name]:-}" ] || need=$((need + $(seconds_of "$name")))
	((sum + need <= $2)) || return 0
	is_taken[$1]=y
	taken+=("$1")
	sum=$((sum + need))
	cost[$name]=$((${cost[$name]:-0} + need))
	[ "$1" = "$name" ] || selected[$name]+="${selected[$name]:+ }${1#*:}"
}

# The edited tests come first. They get only a share of the time at this point, so that many of them
# cannot displace the simulator. A twentieth of the limit is a reserve for low estimates.
choose_items() {
	local name word seconds item edited share=$((60 * minutes_for_edited_tests))

	for name in $(tr ' ' '\n' <<<"${gate_rows[*]#*|}" | cut -d : -f 1 | sort -u); do
		[[ $name == edited || -v part_goal[$name] ]] ||
			die "invalid part \"$name\" in a row \"gate\": see the head of tests/parts"
		[ -n "${part_runs[$name]:-}" ] || continue
		while read -r word seconds _; do
			run_seconds[$name:$word]=$seconds
		done <<<"${part_runs[$name]}"
	done
	((share <= limit / 2)) || share=$((limit / 2))
	edited=$(edited_tests $share)
	for item in $edited; do
		take "$item" $share
	done
	mapfile -t wanted < <(gate_items | awk 'NF && !seen[$0]++')
	for item in "${wanted[@]}"; do
		take "$item" $((limit - limit / 20))
	done
}

# Order the parts by their least important items, so that an overrun drops only such items.
chosen_parts() {
	printf '%s\n' "${taken[@]%%:*}" | tac | awk 'NF && !seen[$0]++' | tac
}

# has_passed PART: the record has it with the present inputs
has_passed() {
	local RUN_LIST=${host:+/dev/null}

	is_recorded "$(key_of describe_part "$1" "$top" "$host")"
}

# names_of WORD...: print the names of these runs, as one paragraph
names_of() {
	printf '%s\n' "${@##*/}" | sed -E 's/(\$|\.patch)$//' | paste -sd ' ' | fmt -w 88 |
		sed 's/^/            /'
}

# Print what the rows "gate" have named in vain, and the parts that they do not name.
print_left() {
	local item name late='' left='' words
	local -A late_runs

	for item in "${wanted[@]}"; do
		name=${item%%:*}
		[ -z "${is_taken[$item]:-}" ] || continue
		[[ "$late " == *" $name "* ]] || late+=" $name"
		[ "$item" = "$name" ] || late_runs[$name]+=" ${item#*:}"
	done
	[ -z "$late" ] || echo "Beyond the limit:$late" | fmt -w 100
	for name in $late; do
		read -ra words <<<"${late_runs[$name]:-}"
		[ ${#words[@]} -gt 0 ] || continue
		echo "    ${#words[@]} runs of $name:"
		names_of "${words[@]}"
	done
	for name in $(parts_where all all); do
		[[ -z ${is_taken[$name]:-} && $name != mutants-* && "$late " != *" $name "* ]] ||
			continue
		if is_voided "$name" || [ -n "$(changed_runs "$name")" ]; then
			left+=" $name"
		fi
	done
	[ -z "$left" ] || echo "Also left to \"make check-all\":$left" | fmt -w 100
}

# Print the plan, and set $parts, $selected and $limit.
plan_changed() {
	local host='' name source words recorded=''

	[[ ${MINUTES:-0} =~ ^(0|[1-9][0-9]*)$ ]] ||
		die "invalid MINUTES \"$MINUTES\": expected a number"
	cd "$top" && find_changes || exit
	[ -n "$changed" ] || return 0
	limit=$minutes_without_kmod
	! is_changed kmod || limit=$minutes_with_kmod
	limit=$((60 * ${MINUTES:-$limit}))
	choose_items
	[[ -z $recording || ! -d $records ]] || host=$(RUN_LIST=/dev/null key_of describe_host)
	for name in $(chosen_parts); do
		if has_passed "$name"; then
			recorded+=" $name"
			sum=$((sum - ${cost[$name]}))
			continue
		fi
		parts+=("$name")
		source=estimate
		! is_measured "$name" || source=measured
		printf '%8s  %-8s  %s\n' "$(took "${cost[$name]}")" $source "$name"
		read -ra words <<<"${selected[$name]:-}"
		[ ${#words[@]} -eq 0 ] || names_of "${words[@]}"
	done
	echo "CPU time of the plan: $(took "$sum") minutes, of at most $((limit / 60))"
	[ -z "$recorded" ] || echo "Already passed:$recorded" | fmt -w 100
	print_left
}

# Print the CPU seconds of this script, with those of its children that have ended.
used_seconds() {
	local stat

	read -ra stat </proc/$$/stat
	echo $(((stat[13] + stat[14] + stat[15] + stat[16]) / 100))
}

# still_fits PART: the parts before it may have exceeded their estimates. So take its items again,
# and name those for which no time is left.
still_fits() {
	local items=("$1") item words dropped=()

	read -ra words <<<"${selected[$1]:-}"
	[ ${#words[@]} -eq 0 ] || items=("${words[@]/#/$1:}")
	sum=$(used_seconds) cost[$1]='' selected[$1]=''
	for item in "${items[@]}"; do
		is_taken[$item]=
		take "$item" "$limit"
		[ -n "${is_taken[$item]}" ] || dropped+=("${item#*:}")
	done
	[ ${#dropped[@]} -eq 0 ] || printf '%-18sleft to "make check-all", as the time is up\n' "$1"
	[[ ${#dropped[@]} == 0 || ${#words[@]} == 0 ]] || names_of "${dropped[@]}"
	[ -n "${cost[$1]}" ]
}
