"""Writes a random part of a file system's page cache to its device, as the kernel may at any time.

usage: write_back.py DIRECTORY SEED
"""
import ctypes
import os
import random
import sys
from pathlib import Path

WRITE_AND_WAIT = 7  # all three flags of sync_file_range(2)

root = Path(sys.argv[1])
random.seed(sys.argv[2])
sync_file_range = ctypes.CDLL(None, use_errno=True).sync_file_range
sync_file_range.argtypes = [ctypes.c_int, ctypes.c_int64, ctypes.c_int64, ctypes.c_uint]

for path in sorted(path for path in root.rglob("*") if path.is_file()):
    size = path.stat().st_size
    # Unsynced data is mostly near the end, so short tails are as likely as long ones.
    kept = random.choice([0, size, size - int(size ** random.random())])
    with path.open("rb") as file:
        if kept > 0 and sync_file_range(file.fileno(), 0, kept, WRITE_AND_WAIT) != 0:
            raise OSError(ctypes.get_errno(), "sync_file_range", str(path))

# This commits ext4's journal, and with it the new lengths.
os.utime(root)
os.fsync(os.open(root, os.O_RDONLY))
