/*
 * The workload of locks.sh: locks LOCAL CLUSTER NOTICES SECONDS
 *
 * LOCAL and CLUSTER are two mounts, NOTICES is the file that counts what the second tells its leader about locks. Each operation runs in
 * short rounds on both in turn for SECONDS. The first third warms the daemons up; of the rest the medians are printed.
 */
#define _GNU_SOURCE
#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

/* Of libsqlite3.so.0, so that its headers are not needed. */
int sqlite3_open(const char *path, void **database);
int sqlite3_exec(void *database, const char *sql, void *callback, void *argument, char **error);

enum { MOST_ROUNDS = 100000, FILES = 100 };

struct side {
    int top, directory, file;
    void *database;
    double seconds[MOST_ROUNDS];
};

static char block[4096];

static int must(int result, const char *what) {
    if (result < 0) err(1, "%s", what);
    return result;
}

static double now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

static int open_numbered(int directory, int i, int flags) {
    char name[16];
    snprintf(name, sizeof name, "%d", i);
    return must(openat(directory, name, flags, 0644), "open");
}

static void write_numbered(int directory, int i) {
    int fd = open_numbered(directory, i, O_CREAT | O_WRONLY);
    must(write(fd, block, sizeof block), "write");
    close(fd);
}

static void sql(struct side *side, const char *text) {
    char *error;
    if (sqlite3_exec(side->database, text, NULL, NULL, &error)) errx(1, "%s: %s", text, error);
}

static void transaction(struct side *side, int i) { sql(side, "insert into rows values (randomblob(100))"); }

static void create(struct side *side, int i) { close(open_numbered(side->directory, i, O_CREAT | O_WRONLY)); }

static void create_and_write(struct side *side, int i) { write_numbered(side->directory, i); }

static void write_open(struct side *side, int i) { must(pwrite(side->file, block, sizeof block, i * sizeof block), "write"); }

static void read_cached(struct side *side, int i) {
    int fd = open_numbered(side->top, i, O_RDONLY);
    must(read(fd, block, sizeof block), "read");
    close(fd);
}

static void lock_posix(struct side *side, int i) {
    must(lockf(side->file, F_LOCK, 0), "lockf");
    must(lockf(side->file, F_ULOCK, 0), "lockf");
}

static void lock_flock(struct side *side, int i) {
    must(flock(side->file, LOCK_EX), "flock");
    must(flock(side->file, LOCK_UN), "flock");
}

static void close_duplicate(struct side *side, int i) { close(must(dup(side->file), "dup")); }

static const struct operation {
    const char *name;
    void (*run)(struct side *, int);
    int count, needs_directory;
} operations[] = {
    {"create, close", create, FILES, 1},
    {"create, write 4 KiB, close", create_and_write, FILES, 1},
    {"write 4 KiB to an open file", write_open, FILES, 0},
    {"open, read 4 KiB that are cached, close", read_cached, FILES, 0},
    {"`lockf` and unlock", lock_posix, FILES, 0},
    {"`flock` and unlock", lock_flock, FILES, 0},
    {"`dup`, close: an empty round trip", close_duplicate, FILES, 0},
    {"SQLite transaction", transaction, 3, 0},
};

static void prepare(struct side *side, const char *mount) {
    char path[4096];
    side->top = must(open(mount, O_RDONLY), mount);
    side->file = open_numbered(side->top, FILES, O_CREAT | O_RDWR);
    for (int i = 0; i < FILES; i++) write_numbered(side->top, i);
    snprintf(path, sizeof path, "%s/database", mount);
    if (sqlite3_open(path, &side->database)) errx(1, "cannot open %s", path);
    sql(side, "create table rows (filling blob)");
}

static double run_round(const struct operation *operation, struct side *side) {
    static int directories;
    if (operation->needs_directory) {
        char name[16];
        snprintf(name, sizeof name, "d%d", directories++);
        must(mkdirat(side->top, name, 0755), "mkdir");
        side->directory = must(openat(side->top, name, O_PATH), name);
    }
    double start = now();
    for (int i = 0; i < operation->count; i++) operation->run(side, i);
    double seconds = now() - start;
    if (operation->needs_directory) close(side->directory);
    return seconds / operation->count;
}

static int compare(const void *a, const void *b) { return (*(double *)a > *(double *)b) - (*(double *)a < *(double *)b); }

static double median(double *values, int rounds) {
    int warm = rounds / 3;
    qsort(values + warm, rounds - warm, sizeof *values, compare);
    return values[(warm + rounds) / 2];
}

static long read_number(const char *path) {
    long number;
    FILE *file = fopen(path, "r");
    if (!file || fscanf(file, "%ld", &number) != 1) err(1, "%s", path);
    fclose(file);
    return number;
}

int main(int count, char **words) {
    static struct side sides[2];
    if (count != 5) errx(2, "usage: locks LOCAL CLUSTER NOTICES SECONDS");
    for (int i = 0; i < 2; i++) prepare(&sides[i], words[1 + i]);
    puts("| Operation | `local`, µs | `cluster`, µs | Rate, `cluster` over `local` | Times | Notices to the leader |");
    puts("|---|---:|---:|---:|---:|---:|");
    for (size_t n = 0; n < sizeof operations / sizeof *operations; n++) {
        const struct operation *operation = &operations[n];
        long notices = read_number(words[3]);
        double end = now() + atoi(words[4]);
        int rounds = 0;
        do {
            for (int i = 0; i < 2; i++) {
                struct side *side = &sides[(rounds + i) % 2];
                side->seconds[rounds] = run_round(operation, side);
            }
        } while (++rounds < MOST_ROUNDS && now() < end);
        double local = median(sides[0].seconds, rounds), cluster = median(sides[1].seconds, rounds);
        printf("| %s | %.1f | %.1f | %.2f | %d | %ld |\n", operation->name, local * 1e6, cluster * 1e6, local / cluster,
               rounds * operation->count, read_number(words[3]) - notices);
        fflush(stdout);
    }
}
