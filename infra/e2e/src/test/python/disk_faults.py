"""The faults of DiskImage that need system calls which Java lacks.

usage: disk_faults.py ext4|xfs|btrfs MOUNT_POINT FUNCTION [ARGUMENT]
"""
import contextlib
import ctypes
import errno
import fcntl
import os
import random
import struct
import subprocess
import sys
from pathlib import Path

WRITE_AND_WAIT = 7  # all three flags of sync_file_range(2)
SHUTDOWN, NO_LOG_FLUSH = 0x8004587D, 2
BTRFS_START_SYNC, BTRFS_WAIT_SYNC = 0x80089418, 0x40089416
LOOP_SET_STATUS, LOOP_GET_STATUS, LOOP_STATUS_BYTES = 0x4C04, 0x4C05, 232

kind, root = sys.argv[1], Path(sys.argv[2])
directory = os.open(root, os.O_RDONLY)
device = Path(subprocess.check_output(["findmnt", "-no", "SOURCE", root], text=True).strip())
libc = ctypes.CDLL(None, use_errno=True)
libc.sync_file_range.argtypes = [ctypes.c_int, ctypes.c_int64, ctypes.c_int64, ctypes.c_uint]


def commit():
    """Makes all metadata durable, including the lengths of written data, and writes no more data."""
    os.utime(root)
    if kind == "btrfs":  # whose fsync covers only one inode
        fcntl.ioctl(directory, BTRFS_WAIT_SYNC, fcntl.ioctl(directory, BTRFS_START_SYNC, bytes(8)))
    else:
        os.fsync(directory)


def write_back(seed):
    """Writes a random part of the page cache to the device, as the kernel may at any time."""
    random.seed(seed)
    for path in sorted(path for path in root.rglob("*") if path.is_file()):
        size = path.stat().st_size
        # Unsynced data is mostly near the end, so short tails are as likely as long ones.
        kept = random.choice([0, size, size - int(size ** random.random())])
        with path.open("rb") as file:
            if kept > 0 and libc.sync_file_range(file.fileno(), 0, kept, WRITE_AND_WAIT) != 0:
                raise OSError(ctypes.get_errno(), "sync_file_range", str(path))
    commit()


def shut_down():
    """Stops the file system at once. It writes neither its page cache nor its running transaction."""
    if kind != "btrfs":
        fcntl.ioctl(directory, SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
        return
    # Only recent kernels have that call for Btrfs. A device that has shrunk to one sector fails the
    # next commit, after which Btrfs writes nothing more.
    with device.open("rb") as loop:
        status = fcntl.ioctl(loop, LOOP_GET_STATUS, bytes(LOOP_STATUS_BYTES))
        fcntl.ioctl(loop, LOOP_SET_STATUS, status[:32] + struct.pack("Q", 512) + status[40:])
        with contextlib.suppress(OSError):
            os.utime(root)
        libc.syncfs(directory)
        fcntl.ioctl(loop, LOOP_SET_STATUS, status)


def fail():
    if kind == "ext4":
        Path("/sys/fs/ext4", device.name, "trigger_fs_error").write_text("test")
    else:
        shut_down()


def fill(name):
    """Only ext4 allocates all that it has for a request that is too large."""
    filler = os.open(root / name, os.O_CREAT | os.O_WRONLY)
    for _ in range(2):  # a commit returns reserved space, and brings statfs(2) up to date
        step = 1 << 30
        while step >= 4096:
            try:
                os.posix_fallocate(filler, os.fstat(filler).st_size, step)
            except OSError as error:
                if error.errno != errno.ENOSPC:
                    raise
                step //= 8
        libc.syncfs(directory)


globals()[sys.argv[3]](*sys.argv[4:])
