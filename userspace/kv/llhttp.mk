# SPDX-License-Identifier: GPL-2.0
#
# Finds llhttp, for build.mk and the fuzzers. Where it is no library, as on Debian 12, the package
# node-llhttp has its sources. LLHTTP=DIR names an unpacked release instead.

ifeq ($(LLHTTP)$(shell $(or $(PKG_CONFIG),pkg-config) --exists libllhttp || echo no),)
llhttp_package := libllhttp
else
llhttp_dir := $(if $(LLHTTP),$(LLHTTP)/src,/usr/share/llhttp)
llhttp_flags := -isystem $(if $(LLHTTP),$(LLHTTP)/include,/usr/share/include/llhttp)
llhttp_objects := $(addprefix llhttp/,api.o http.o llhttp.o)
llhttp_missing := $(if $(wildcard $(llhttp_dir)/llhttp.c),,no)
endif
