/* SPDX-License-Identifier: GPL-2.0 */
/* The switches that plant.py puts into its copies of the product's files. */
#ifndef REPAIRS_PLANTED_H
#define REPAIRS_PLANTED_H

#include <stdbool.h>

struct bug {
	const char *name;	/* NULL ends the list */
	bool is_on;
	bool matters;		/* it would have changed a value in this run */
	bool is_sought;
	bool is_harmless;
};

extern struct bug bugs[];

#define PLANTED(number, right, wrong) ({	\
	__auto_type value = (right) + 0;	\
						\
	if (value != (wrong)) {			\
		bugs[number].matters = true;	\
		if (bugs[number].is_on)		\
			value = (wrong);	\
	}					\
	value;					\
})

#endif /* REPAIRS_PLANTED_H */
