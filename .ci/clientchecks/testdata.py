"""The directory tree and the large file that the system's clients transfer."""

import os
import random
import shutil

from clientchecks.harness import HOME, LONG, run, write

BIG_MIB = int(os.environ.get("CYX_BIG_MIB", "128" if LONG else "33"))
TREE_FILES = int(os.environ.get("CYX_TREE", "1200" if LONG else "100"))
PAGE_KEYS = 1000 if LONG else 30  # The tree needs more than one page of a listing.
SMALL_SIZES = (0, 1, 100, 4096, 16384, 16385, 30000)
KEY_BYTES_MAX = 1024
PART_MIB = 8


def make_tree(root):
    """Creates a tree of repository files, unusual names, a 1,024-byte key and small files."""
    generator = random.Random(7)
    tracked = run("git", "-C", HOME, "ls-files", "-z", check=False).split("\0")
    generator.shuffle(tracked)
    for name in filter(None, tracked[: TREE_FILES * 3 // 4 if LONG else TREE_FILES // 3]):
        source = os.path.join(HOME, name)
        if os.path.isfile(source):
            target = os.path.join(root, "repository", name)
            os.makedirs(os.path.dirname(target), exist_ok=True)
            shutil.copyfile(source, target)
    names = [
        "empty", "a b", " leading", "two  blanks", "plus+plus", "100%", "%41", "%2F", "a&b=c",
        "single'quote", 'double"quote', "semi;colon", "at@sign", "hash#tag", "question?mark",
        "star*", "comma,", "colon:", "dollar$", "(round)", "[square]", "{curly}", "tilde~",
        "caret^", "pipe|", "back`tick", "<less>", "equals=", "exclamation!", ".hidden", "..dots",
        "grüße", "日本語", "Ελληνικά", "עברית", "emoji-🚀", "e\u0301-decomposed", "é-composed",
        "deep/er/and/deep/er/still/file", "UPPER", "upper",
    ]  # fmt: skip
    for name in names:
        write(os.path.join(root, "odd", name), b"" if name == "empty" else name.encode() * 7)
    write(longest(root), generator.randbytes(3000))
    count = sum(len(files) for _, _, files in os.walk(root))
    for index in range(max(0, TREE_FILES - count)):
        size = SMALL_SIZES[index % len(SMALL_SIZES)]
        name = f"small/{index % 37:02d}/{index:05d}.bin"
        write(os.path.join(root, name), generator.randbytes(size))


def longest(root):
    """Returns a path whose key is 1,024 bytes. Segments are 200 bytes; file systems allow 255."""
    name, size = "long", KEY_BYTES_MAX - len("tree/")
    while len(name) < size:
        name += "/" + "k" * min(200, size - len(name) - 1)
    return os.path.join(root, name)


def make_big(path):
    generator = random.Random(11)
    block = generator.randbytes(1 << 20)
    with open(path, "wb") as file:
        for index in range(BIG_MIB):
            file.write(index.to_bytes(8, "big") + block[8:])
