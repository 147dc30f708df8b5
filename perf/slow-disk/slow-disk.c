// Presents a disk image as a file whose cache flush takes time, for a loop device to be set up on.
// Seeks and transfers are free, so a real hard disk (8 ms per flush) is slower than this model.
//
//   slow-disk IMAGE DELAY_FILE MOUNT_FILE
//
// DELAY_FILE holds the time of a flush in milliseconds, and may change at any time. The program
// needs root and libfuse 3, and ends when MOUNT_FILE is unmounted.
#define FUSE_USE_VERSION 31
#include <errno.h>
#include <fcntl.h>
#include <fuse.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int image, delay, dirty;

static int result(ssize_t value) { return value < 0 ? -errno : (int)value; }

static int on_getattr(const char *path, struct stat *status, struct fuse_file_info *file) {
    return result(fstat(image, status));
}

static int on_open(const char *path, struct fuse_file_info *file) {
    file->direct_io = 1;
    return 0;
}

static int on_read(const char *path, char *data, size_t size, off_t at, struct fuse_file_info *file) {
    return result(pread(image, data, size, at));
}

static int on_write(const char *path, const char *data, size_t size, off_t at, struct fuse_file_info *file) {
    dirty = 1;
    return result(pwrite(image, data, size, at));
}

static int on_fsync(const char *path, int data_only, struct fuse_file_info *file) {
    char ms[16] = "";
    if (dirty && pread(delay, ms, sizeof ms - 1, 0) > 0) usleep(atoi(ms) * 1000);
    dirty = 0;
    return 0;
}

int main(int argc, char **argv) {
    if (argc != 4 || (image = open(argv[1], O_RDWR)) < 0 || (delay = open(argv[2], O_RDONLY)) < 0) {
        fputs("usage: slow-disk IMAGE DELAY_FILE MOUNT_FILE\n", stderr);
        return 2;
    }
    struct fuse_operations operations = {
        .getattr = on_getattr, .open = on_open, .read = on_read, .write = on_write, .fsync = on_fsync};
    char *arguments[] = {argv[0], "-s", argv[3]};  // one thread, like one actuator
    return fuse_main(3, arguments, &operations, NULL);
}
