// SPDX-License-Identifier: GPL-2.0
/*
 * subscribe GROUP TOPIC: print each value of a topic once, until standard input ends. The example
 * shows how to use the library in a program that has its own event loop.
 *
 * Build: cc subscribe.c -o subscribe $(pkg-config --cflags --libs libpaxosnl)
 */
#include <ctype.h>
#include <poll.h>
#include <unistd.h>

#include <paxosnl.h>

/* A value may have any bytes. Escape those that could forge a line or control a terminal. */
static int apply(const struct paxosnl_entry *entry, void *data)
{
	const unsigned char *c = entry->value;

	(void)data;
	for (size_t left = entry->length; left; left--, c++)
		printf(isprint(*c) && *c != '\\' ? "%c" : "\\x%02x", *c);
	return putchar('\n') == EOF;
}

int main(int argc, char **argv)
{
	struct pollfd fds[2] = { { .fd = STDIN_FILENO, .events = POLLIN }, { .events = POLLIN } };
	struct paxosnl_application app = { .apply = apply };
	enum paxosnl_status status;
	struct paxosnl_log *log;
	char input[64];

	if (argc != 3) {
		fputs("usage: subscribe GROUP TOPIC\n", stderr);
		return 1;
	}
	app.topic = argv[2];
	status = paxosnl_log_open(&log, argv[1]);
	if (!status)
		status = paxosnl_log_follow(log, &app, NULL);
	if (!status) {
		fds[1].fd = paxosnl_log_fd(log);
		status = fds[1].fd < 0 ? PAXOSNL_FAILED : PAXOSNL_OK;
	}
	while (!status && poll(fds, 2, -1) > 0) {
		if (fds[0].revents && read(STDIN_FILENO, input, sizeof(input)) <= 0)
			break;
		if (fds[1].revents)
			status = paxosnl_log_run(log, 0);
		fflush(stdout);
	}
	if (status)
		fprintf(stderr, "subscribe: %s\n", paxosnl_log_error(log));
	paxosnl_log_close(log);
	return status;
}
