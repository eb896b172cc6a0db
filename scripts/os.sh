# SPDX-License-Identifier: GPL-2.0
# shellcheck shell=bash
#
# Facts about this host's distribution.

# An ordinary user's PATH lacks programs such as depmod, which need no privilege here.
[[ :$PATH: == *:/usr/sbin:* ]] || PATH+=:/usr/sbin

# os_field NAME: print a field of os-release(5), or an empty line
os_field() (
	unset "$1"
	[ ! -r /etc/os-release ] || . /etc/os-release
	echo "${!1:-}"
)

is_like_debian() {
	[[ " $(os_field ID) $(os_field ID_LIKE) " == *\ @(debian|ubuntu)\ * ]]
}

# is_debian CODENAME
is_debian() {
	[ "$(os_field ID) $(os_field VERSION_CODENAME)" = "debian $1" ]
}

# Print apt's package with llhttp. Ubuntu 22.04 has none.
llhttp_package() {
	case "$(os_field VERSION_CODENAME) $(os_field UBUNTU_CODENAME) $(os_field DEBIAN_CODENAME)" in
	*jammy*) ;;
	*bookworm* | *daedalus* | *noble*) echo node-llhttp ;;
	*) echo libllhttp-dev ;;
	esac
}
