/*
 * The least that a FUSE server can do, for streams.sh. Every name in its root is the same file of a fixed size.
 *
 *   streams device|ring MOUNTPOINT BYTES                  idle: answers reads with whatever is in its buffer, and drops writes
 *   streams device|ring MOUNTPOINT BYTES DISK             relay: one transfer with O_DIRECT to or from DISK for each request
 *   streams zero-copy MOUNTPOINT BYTES DISK               the same over io_uring, where DISK fills and empties the caller's own pages
 *   streams device MOUNTPOINT BYTES FILE MICROSECONDS     slow disk: FILE, where each request takes at least so long; 32 at once
 *
 * Requests come over /dev/fuse (device) or over io_uring (the others). The settings are those of a scoutfs mount. Layouts are in
 * docs/dev/spec/fuse. Returns when it is mounted, and goes on in the background.
 */
#define _GNU_SOURCE
#include <err.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/fuse.h>
#include <linux/io_uring.h>
#include <pthread.h>
#include <sched.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum { PAGE = 4096, PAYLOAD = 1 << 20, HUGE_PAGE = 2 << 20, FILE_NODE = 2, DAY = 86400, NO_REPLY = -1000 };

/* Newer than the headers of some distributions. */
enum { PARALLEL_DIRECT_WRITES = 1 << 6, OPEN_ZERO_COPY = 1 << 8, FLAGS2_OVER_IO_URING = 1 << 9, FLAGS2_BUFFER_POOLS = 1 << 11 };
enum { RING_REGISTER = 1, RING_COMMIT_AND_FETCH, RING_ADD_QUEUE, RING_ADD_POOL, QUEUE_ZERO_COPY = 1, ENTRY_ZERO_COPY = 1 };

/* A completion carries the number of its entry, and TRANSFER if it comes from DISK. */
enum { RING_ENTRIES = 16, TRANSFER = 1 << 8 };

struct ring_header {
    union {
        struct fuse_in_header in;
        struct fuse_out_header out;
        char room[128];
    };
    char arguments[128];
    uint64_t flags, commit_id;
    uint32_t payload_bytes, pool_offset, padding[2];
};

struct ring_command {
    uint64_t flags, commit_id;
    uint16_t queue, padding[3];
    union {
        struct {
            uint64_t address;
            uint32_t bytes, reserved;
        } pool;
        uint16_t slot;
    };
};

struct ring {
    int fd;
    struct io_uring_params p;
    char *sq, *cq;
    struct io_uring_sqe (*submissions)[2];
    uint32_t offered, submitted, taken;
};

static int fuse, disk = -1, zero_copy;
static uint64_t size;
static char *slow_disk;
static long latency_ns;

/* In huge pages if possible, which the kernel copies from and to fastest. */
static char *buffer(size_t bytes) {
    char *memory = aligned_alloc(HUGE_PAGE, bytes);
    if (!memory)
        err(1, "memory for a request");
    madvise(memory, bytes, MADV_HUGEPAGE);
    return memory;
}

static struct fuse_attr attributes(uint64_t node) {
    return (struct fuse_attr){.ino = node, .size = size, .nlink = 1, .mode = node == FILE_NODE ? S_IFREG | 0600 : S_IFDIR | 0700};
}

/* Moves the blocks that end within the range. The kernel cuts requests anywhere, and the contents do not matter here. */
static int relay(int writes, char *data, uint64_t offset, int bytes) {
    off_t first = offset & -PAGE, end = (offset + bytes) & -PAGE;
    return disk < 0 || (writes ? pwrite(disk, data, end - first, first) : pread(disk, data, end - first, first)) >= 0 ? bytes : -errno;
}

/* Only these are sure to be aligned as DISK needs it: the kernel's pages, and what a program gives with O_DIRECT. */
static uint32_t open_flags(uint32_t flags) {
    return (flags & O_ACCMODE ? FOPEN_DIRECT_IO | PARALLEL_DIRECT_WRITES : 0) |
           (zero_copy && (flags & O_DIRECT || !(flags & O_ACCMODE)) ? OPEN_ZERO_COPY : 0);
}

/* *data has the bytes of a WRITE, and then the body of the reply. Returns the length of that, or a negated errno. */
static int execute(const struct fuse_in_header *in, const void *arguments, char **data) {
    const struct fuse_read_in *range = arguments; /* a WRITE begins alike */
    int bytes;
    switch (in->opcode) {
    case FUSE_LOOKUP:
        *(struct fuse_entry_out *)*data =
            (struct fuse_entry_out){.nodeid = FILE_NODE, .entry_valid = DAY, .attr_valid = DAY, .attr = attributes(FILE_NODE)};
        return sizeof(struct fuse_entry_out);
    case FUSE_GETATTR:
    case FUSE_SETATTR:
        *(struct fuse_attr_out *)*data = (struct fuse_attr_out){.attr_valid = DAY, .attr = attributes(in->nodeid)};
        return sizeof(struct fuse_attr_out);
    case FUSE_OPEN:
        *(struct fuse_open_out *)*data = (struct fuse_open_out){.open_flags = open_flags(((struct fuse_open_in *)arguments)->flags)};
        return sizeof(struct fuse_open_out);
    case FUSE_READ:
    case FUSE_WRITE:
        bytes = range->size;
        if (range->offset + bytes > size)
            return -EINVAL;
        if (in->opcode == FUSE_READ) {
            if (slow_disk)
                *data = slow_disk + range->offset;
            return relay(0, *data, range->offset, bytes);
        }
        if (slow_disk)
            memcpy(slow_disk + range->offset, *data, bytes);
        if ((bytes = relay(1, *data, range->offset, bytes)) < 0)
            return bytes;
        *(struct fuse_write_out *)*data = (struct fuse_write_out){.size = bytes};
        return sizeof(struct fuse_write_out);
    case FUSE_FSYNC:
        return disk < 0 || !fdatasync(disk) ? 0 : -errno;
    case FUSE_RELEASE:
    case FUSE_UNLINK:
        return 0;
    case FUSE_FORGET:
    case FUSE_BATCH_FORGET:
    case FUSE_INTERRUPT:
        return NO_REPLY;
    default:
        return -ENOSYS;
    }
}

static struct fuse_out_header header(uint64_t unique, int result) {
    return (struct fuse_out_header){
        .len = sizeof(struct fuse_out_header) + (result < 0 ? 0 : result), .error = result < 0 ? result : 0, .unique = unique};
}

static void reply(uint64_t unique, void *body, int result) {
    struct fuse_out_header out = header(unique, result);
    struct iovec parts[] = {{&out, sizeof out}, {body, out.len - sizeof out}};
    if (result != NO_REPLY && writev(fuse, parts, 2) < 0 && errno != ENOENT)
        err(1, "reply");
}

/* Puts the request so that the bytes of a WRITE begin with the second page of the memory. */
static struct fuse_in_header *receive(char *memory) {
    char *start = memory + PAGE - sizeof(struct fuse_in_header) - sizeof(struct fuse_write_in);
    while (read(fuse, start, PAYLOAD + PAGE) < 0) {
        if (errno == ENODEV)
            exit(0);
        if (errno != EINTR && errno != ENOENT)
            err(1, "/dev/fuse");
    }
    return (struct fuse_in_header *)start;
}

static void *serve_device(void *unused) {
    char *memory = buffer(HUGE_PAGE);
    for (;;) {
        struct fuse_in_header *in = receive(memory);
        char *data = memory + PAGE;
        if (latency_ns)
            nanosleep(&(struct timespec){latency_ns / 1000000000, latency_ns % 1000000000}, NULL);
        int result = execute(in, in + 1, &data);
        reply(in->unique, data, result);
    }
    return unused;
}

static void *map_ring(int ring, size_t bytes, off_t what) {
    void *memory = mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED, ring, what);
    if (memory == MAP_FAILED)
        err(1, "mmap of an io_uring");
    return memory;
}

static struct ring make_ring(void) {
    struct ring r = {.p.flags = IORING_SETUP_SQE128 | IORING_SETUP_COOP_TASKRUN};
    if ((r.fd = syscall(SYS_io_uring_setup, RING_ENTRIES, &r.p)) < 0)
        err(1, "io_uring_setup");
    r.sq = map_ring(r.fd, r.p.sq_off.array + r.p.sq_entries * sizeof(uint32_t), IORING_OFF_SQ_RING);
    r.cq = map_ring(r.fd, r.p.cq_off.cqes + r.p.cq_entries * sizeof(struct io_uring_cqe), IORING_OFF_CQ_RING);
    r.submissions = map_ring(r.fd, r.p.sq_entries * sizeof *r.submissions, IORING_OFF_SQES);
    for (uint32_t n = 0; n < r.p.sq_entries; n++)
        ((uint32_t *)(r.sq + r.p.sq_off.array))[n] = n;
    return r;
}

/* It goes to the kernel with the next complete(). */
static struct io_uring_sqe *offer(struct ring *r, struct io_uring_sqe submission) {
    return memcpy(r->submissions[r->offered++ % r->p.sq_entries], &submission, sizeof submission);
}

static struct io_uring_sqe *command(struct ring *r, int operation, int entry, struct ring_command arguments) {
    struct io_uring_sqe *sqe = offer(r, (struct io_uring_sqe){.opcode = IORING_OP_URING_CMD, .fd = fuse, .cmd_op = operation, .user_data = entry});
    memcpy((char *)sqe + 48, &arguments, sizeof arguments);
    return sqe;
}

/* Returns the result of the next completion, and puts what it carries into *tag. */
static int complete(struct ring *r, int *tag) {
    __atomic_store_n((uint32_t *)(r->sq + r->p.sq_off.tail), r->offered, __ATOMIC_RELEASE);
    do {
        long submitted = syscall(SYS_io_uring_enter, r->fd, r->offered - r->submitted, 1, IORING_ENTER_GETEVENTS, NULL, 0);
        if (submitted < 0 && errno != EINTR)
            err(1, "io_uring_enter");
        r->submitted += submitted < 0 ? 0 : submitted;
    } while (__atomic_load_n((uint32_t *)(r->cq + r->p.cq_off.tail), __ATOMIC_ACQUIRE) == r->taken);
    struct io_uring_cqe done = ((struct io_uring_cqe *)(r->cq + r->p.cq_off.cqes))[r->taken++ % r->p.cq_entries];
    __atomic_store_n((uint32_t *)(r->cq + r->p.cq_off.head), r->taken, __ATOMIC_RELEASE);
    if (done.res < 0 && !(done.user_data & TRANSFER))
        errx(1, "FUSE over io_uring: %s", strerror(-done.res));
    *tag = done.user_data;
    return done.res;
}

/* Zero-copy needs a pool for all other payloads, and for each entry a slot among the ring's buffers. Returns the pool. */
static char *add_zero_copy_queue(struct ring *r, int queue) {
    struct io_uring_rsrc_register slots = {.nr = RING_ENTRIES, .flags = IORING_RSRC_REGISTER_SPARSE};
    if (syscall(SYS_io_uring_register, r->fd, IORING_REGISTER_BUFFERS2, &slots, sizeof slots))
        err(1, "io_uring_register");
    char *pool = buffer(RING_ENTRIES * PAYLOAD);
    int tag;
    command(r, RING_ADD_QUEUE, 0, (struct ring_command){.flags = QUEUE_ZERO_COPY, .queue = queue});
    complete(r, &tag);
    command(r, RING_ADD_POOL, 0, (struct ring_command){.queue = queue, .pool = {(uintptr_t)pool, RING_ENTRIES * PAYLOAD}});
    complete(r, &tag);
    return pool;
}

/* Starts the transfer between DISK and the pages that the kernel has put into the slot of this entry. */
static void transfer(struct ring *r, int entry, const struct ring_header *h) {
    const struct fuse_read_in *range = (const void *)h->arguments;
    offer(r, (struct io_uring_sqe){.opcode = h->in.opcode == FUSE_READ ? IORING_OP_READ_FIXED : IORING_OP_WRITE_FIXED,
                                   .fd = disk,
                                   .off = range->offset,
                                   .len = range->size,
                                   .buf_index = entry,
                                   .user_data = entry | TRANSFER});
}

/* Returns what execute() would. */
static int transferred(const struct ring_header *h, char *data, int bytes) {
    if (h->in.opcode == FUSE_READ || bytes < 0)
        return bytes;
    *(struct fuse_write_out *)data = (struct fuse_write_out){.size = bytes};
    return sizeof(struct fuse_write_out);
}

/* The queue of one processor. */
static void *serve_ring(void *processor) {
    int queue = (intptr_t)processor;
    cpu_set_t own;
    CPU_ZERO(&own);
    CPU_SET(queue, &own);
    sched_setaffinity(0, sizeof own, &own);
    struct ring r = make_ring();
    char *pool = zero_copy ? add_zero_copy_queue(&r, queue) : NULL;
    struct ring_header headers[RING_ENTRIES];
    struct iovec memories[RING_ENTRIES][2];
    for (int n = 0; n < RING_ENTRIES; n++) {
        memories[n][0] = (struct iovec){&headers[n], sizeof headers[n]};
        memories[n][1] = pool ? (struct iovec){0} : (struct iovec){buffer(HUGE_PAGE), PAYLOAD};
        struct io_uring_sqe *sqe = command(&r, RING_REGISTER, n, (struct ring_command){.queue = queue, .slot = pool ? n : 0});
        sqe->addr = (uintptr_t)memories[n];
        sqe->len = 2;
    }
    for (;;) {
        int tag, result = complete(&r, &tag), n = tag & ~TRANSFER;
        struct ring_header *h = &headers[n];
        if (h->flags & ENTRY_ZERO_COPY && !(tag & TRANSFER)) {
            transfer(&r, n, h);
            continue;
        }
        char *data = pool ? pool + h->pool_offset : memories[n][1].iov_base;
        h->out = header(h->in.unique, tag & TRANSFER ? transferred(h, data, result) : execute(&h->in, h->arguments, &data));
        h->payload_bytes = h->out.len - sizeof h->out;
        command(&r, RING_COMMIT_AND_FETCH, n, (struct ring_command){.commit_id = h->commit_id, .queue = queue});
    }
    return NULL;
}

static void negotiate(int ring) {
    struct fuse_in_header *in = receive(buffer(HUGE_PAGE));
    struct fuse_init_in *init = (struct fuse_init_in *)(in + 1);
    if (ring && !(init->flags & FUSE_INIT_EXT && init->flags2 & FLAGS2_OVER_IO_URING))
        errx(1, "the kernel does not offer FUSE over io_uring");
    if (zero_copy && !(init->flags2 & FLAGS2_BUFFER_POOLS))
        errx(1, "the kernel does not offer zero-copy, which came with Linux 7.3");
    struct fuse_init_out out = {
        .major = FUSE_KERNEL_VERSION,
        .minor = FUSE_KERNEL_MINOR_VERSION,
        .max_readahead = init->max_readahead,
        .flags = init->flags & (FUSE_ASYNC_READ | FUSE_BIG_WRITES | FUSE_ASYNC_DIO | FUSE_MAX_PAGES | FUSE_HANDLE_KILLPRIV_V2 | FUSE_INIT_EXT),
        .flags2 = ring ? FLAGS2_OVER_IO_URING : 0,
        .max_background = 256,
        .congestion_threshold = 192,
        .max_write = PAYLOAD,
        .max_pages = PAYLOAD / getpagesize(),
    };
    reply(in->unique, &out, sizeof out);
}

static void start(void *(*serve)(void *), int threads) {
    pthread_t thread;
    for (intptr_t i = 0; i < threads; i++)
        if ((errno = pthread_create(&thread, NULL, serve, (void *)i)))
            err(1, "pthread_create");
}

int main(int argc, char **argv) {
    zero_copy = argc > 1 && !strcmp(argv[1], "zero-copy");
    int ring = zero_copy || (argc > 1 && !strcmp(argv[1], "ring"));
    if (argc < 4 + zero_copy || argc > 6 - ring || (!ring && strcmp(argv[1], "device")))
        errx(2, "usage: streams device|ring|zero-copy MOUNTPOINT BYTES [DISK | FILE MICROSECONDS]");
    size = strtoull(argv[3], NULL, 10);
    if (argc == 5 && (disk = open(argv[4], O_RDWR | O_DIRECT)) < 0)
        err(1, "%s", argv[4]);
    if (argc == 6) {
        latency_ns = 1000 * atol(argv[5]);
        prctl(PR_SET_TIMERSLACK, 1);
        slow_disk = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, open(argv[4], O_RDWR), 0);
        if (slow_disk == MAP_FAILED)
            err(1, "%s", argv[4]);
    }
    char options[64];
    if ((fuse = open("/dev/fuse", O_RDWR)) < 0)
        err(1, "/dev/fuse");
    snprintf(options, sizeof options, "fd=%d,rootmode=40000,user_id=0,group_id=0", fuse);
    if (mount("streams", argv[2], "fuse", 0, options))
        err(1, "mount on %s", argv[2]);
    negotiate(ring);
    /* If it were the last process of the caller's namespace, its exit would unmount what stands on it, and wait for itself. */
    if (slow_disk && unshare(CLONE_NEWNS))
        err(1, "unshare");
    pid_t child = fork();
    if (child)
        return child < 0;
    start(serve_ring, ring ? get_nprocs_conf() : 0);
    start(serve_device, ring ? 1 : slow_disk ? 32 : 4);
    pause();
}
