/* SPDX-License-Identifier: GPL-2.0 */
/*
 * A checker of linearizability (P29). Its input is a history, which lists the operations that
 * clients have run on an object. For each operation, the history gives the result, the time of the
 * invocation, and the time of the return.
 *
 * The history is linearizable if a single object could have given the same results by executing one
 * operation after another. In that order, each operation must take effect between its invocation
 * and its return. The checker searches for such an order.
 *
 * A history may use several objects, each of which is identified by a key. text.c describes the
 * text format of histories.
 */
#ifndef LIN_LIN_H
#define LIN_LIN_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

/* These special words may be used in place of a number or a value. */
#define LIN_NONE	0x8000000000000000ULL
#define LIN_BUSY	(LIN_NONE + 1)
#define LIN_STALE	(LIN_NONE + 2)
#define LIN_YES		(LIN_NONE + 3)
#define LIN_NO		(LIN_NONE + 4)
#define LIN_WORDS	5

/* If the result of an operation is unknown, this is the time of its return. */
#define LIN_NEVER	UINT64_MAX

/**
 * enum lin_outcome - how an operation ended, as far as its client knows
 * @LIN_OK: the operation took effect, and has results
 * @LIN_FAILED: the operation never takes effect
 * @LIN_MAYBE: unknown; the operation may take effect at any later time, or never
 */
enum lin_outcome {
	LIN_OK,
	LIN_FAILED,
	LIN_MAYBE,
};

/**
 * enum lin_verdict - result of the checker
 * @LIN_PASSED: the history is linearizable
 * @LIN_VIOLATED: the history is not linearizable
 * @LIN_GAVE_UP: unknown, because the search reached its limit of memory or steps
 */
enum lin_verdict {
	LIN_PASSED,
	LIN_VIOLATED,
	LIN_GAVE_UP,
};

/**
 * struct lin_op - an operation of a client
 * @invoke: time of the invocation; only the order of times matters
 * @ret: time of the return, LIN_NEVER for LIN_MAYBE
 * @client: symbol of the client's name; a symbol is an index in &lin_history.name
 * @key: symbol of the object's name
 * @verb: index in &lin_model.verb
 * @outcome: enum lin_outcome
 * @n_args: number of arguments in @word
 * @n_results: number of results in @word; the results follow the arguments
 * @line: line of the operation in the text file, 0 = not read from a file
 * @word: the arguments and results; each is a number, a symbol, or a special word like LIN_NONE
 */
struct lin_op {
	uint64_t invoke;
	uint64_t ret;
	uint32_t client;
	uint32_t key;
	uint8_t verb;
	uint8_t outcome;
	uint32_t n_args;
	uint32_t n_results;
	uint32_t line;
	uint64_t *word;
};

/**
 * struct lin_history - operations, and the names of clients, keys and values
 * @op: the operations
 * @n_ops: number of operations
 * @size: allocated length of @op
 * @name: the names; a symbol is the index of a name here
 * @n_names: number of symbols
 * @hash: hash table with open addressing, to find the symbol of a name; a slot contains the symbol
 *	plus one, 0 = free
 * @n_hash: size of @hash, a power of two
 */
struct lin_history {
	struct lin_op *op;
	size_t n_ops;
	size_t size;
	char **name;
	size_t n_names;
	uint32_t *hash;
	size_t n_hash;
};

/**
 * struct lin_state - the state of an object; equal states must have equal bytes
 * @word: content, defined by the model
 */
struct lin_state {
	uint64_t word[3];
};

/**
 * struct lin_verb - an operation that an object offers
 * @name: name of the operation
 * @args: a letter for each argument: n = a number, w = a symbol; the last letter may be followed by
 *	? (optional) or * (any number of times)
 * @results: a letter for each result, in the same form as @args
 */
struct lin_verb {
	const char *name;
	const char *args;
	const char *results;
};

/**
 * struct lin_model - a kind of object
 * @name: name of the model
 * @verb: operations of the object; the last element has no name
 * @by_client: true if the effect of an operation depends on its client
 * @first: initial state
 * @prepare: allocate data for checking the operations on one key; the other functions get this data
 *	as @prepared. NULL = the model needs no such data.
 * @release: free the data from @prepare
 * @bytes: return the present size of the data from @prepare
 * @step: apply the operation to the state; return false if the object's results differ from those
 *	in the history. A LIN_MAYBE operation has no results to compare.
 * @ruled_out: return true if the results of other operations show that this operation cannot be
 *	executed in this state; may be NULL
 * @show: write the state as text
 */
struct lin_model {
	const char *name;
	const struct lin_verb *verb;
	bool by_client;
	struct lin_state first;
	void *(*prepare)(const struct lin_op *const *op, size_t n);
	void (*release)(void *prepared);
	size_t (*bytes)(const void *prepared);
	bool (*step)(void *prepared, const struct lin_op *op, struct lin_state *state);
	bool (*ruled_out)(const void *prepared, const struct lin_op *op,
			  const struct lin_state *state);
	void (*show)(const struct lin_history *history, const void *prepared,
		     const struct lin_state *state, char *text, size_t size);
};

/**
 * struct lin_report - result of lin_check()
 * @verdict: the verdict
 * @key: for LIN_VIOLATED, the object that is not linearizable; for LIN_GAVE_UP, the first object on
 *	which the search gave up
 * @stuck: for LIN_VIOLATED, the operation whose result does not fit. If there are several, @stuck
 *	is the one that returned first.
 * @stuck_at: how far the search has got. The search sorts the invocations and returns of the key's
 *	successful operations by time. @stuck_at is the position in that list at which @stuck
 *	returns.
 * @placed: for LIN_VIOLATED, a possible order of the operations before @stuck
 * @n_placed: length of @placed
 * @state: for LIN_VIOLATED, the state of the object after the operations in @placed, as text
 * @steps: how often the search tried to append an operation to its order
 * @bytes: highest use of memory
 */
struct lin_report {
	enum lin_verdict verdict;
	uint32_t key;
	const struct lin_op *stuck;
	size_t stuck_at;
	const struct lin_op **placed;
	size_t n_placed;
	char state[200];
	uint64_t steps;
	size_t bytes;
};

struct lin_memo;

/* history.c */
void lin_history_init(struct lin_history *history);
void lin_history_free(struct lin_history *history);
uint32_t lin_symbol(struct lin_history *history, const char *name);
struct lin_op *lin_add(struct lin_history *history, const struct lin_op *op,
		       const uint64_t *args, const uint64_t *results);
const char *lin_word(const struct lin_history *history, char type, uint64_t word, char text[32]);

/* text.c */
bool lin_text_read(FILE *file, const char *name, const struct lin_model *model,
		   struct lin_history *history);
void lin_text_op(FILE *file, const struct lin_model *model, const struct lin_history *history,
		 const struct lin_op *op);
void lin_text_report(FILE *file, const struct lin_model *model,
		     const struct lin_history *history, const struct lin_report *report);

/* model.c, and a file for each model */
extern const struct lin_model lin_register;
extern const struct lin_model lin_counter;
extern const struct lin_model lin_lock;
extern const struct lin_model lin_log;
extern const struct lin_model lin_once;
extern const struct lin_model *const lin_models[];
const struct lin_model *lin_model_find(const char *name);

/* memo.c */
struct lin_memo *lin_memo_new(void);
bool lin_memo_add(struct lin_memo *memo, const uint64_t *key, size_t n, const uint64_t *set,
		  size_t n_set);
size_t lin_memo_bytes(const struct lin_memo *memo);
uint64_t lin_memo_work(const struct lin_memo *memo);
void lin_memo_free(struct lin_memo *memo);

/* search.c */
enum lin_verdict lin_check(const struct lin_model *model, const struct lin_history *history,
			   size_t limit, struct lin_report *report);
void lin_report_free(struct lin_report *report);

#endif
