package io.cyxcloud.runtime.process;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/**
 * The Linux calls behind {@link PinnedFile}. A name has one character for each byte, because the
 * text of a link need not be valid in any encoding. Blocking and thread-safe.
 */
@SuppressWarnings("restricted") // Links only well-known libc signatures.
final class DescriptorCalls {
    static final int AT_FDCWD = -100;
    static final int O_WRONLY_CREAT_EXCL = 0301;
    static final int O_PATH = 010000000;
    static final int O_NOFOLLOW =
            System.getProperty("os.arch").equals("aarch64") ? 0100000 : 0400000;

    private static final int O_CLOEXEC = 02000000;
    private static final int PATH_MAX = 4096;
    private static final int ENOENT = 2;
    private static final int EACCES = 13;

    private static final MethodHandle OPEN =
            link(
                    "openat",
                    FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT),
                    Linker.Option.firstVariadicArg(3),
                    Linker.Option.captureCallState("errno"));
    private static final MethodHandle READ_LINK =
            link(
                    "readlinkat",
                    FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG));
    private static final MethodHandle CLOSE =
            link("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

    private DescriptorCalls() {}

    private static MethodHandle link(
            String name, FunctionDescriptor type, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type, options);
    }

    static int open(int directory, String name, int flags, int mode) throws FileSystemException {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
            MemorySegment path = arena.allocateFrom(name, ISO_8859_1);
            int opened = (int) call(OPEN, errno, directory, path, flags | O_CLOEXEC, mode);
            if (opened >= 0) {
                return opened;
            }
            int code = errno.get(JAVA_INT, 0);
            throw switch (code) {
                case ENOENT -> new NoSuchFileException(name);
                case EACCES -> new AccessDeniedException(name);
                default -> new FileSystemException(name, null, describe(code));
            };
        }
    }

    private static String describe(int errno) {
        Object text = call(link("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT)), errno);
        return ((MemorySegment) text).reinterpret(PATH_MAX).getString(0);
    }

    /** Returns the text of the link that a descriptor holds, if it holds one. */
    static Optional<String> readLink(int descriptor) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment text = arena.allocate(PATH_MAX);
            long size =
                    (long)
                            call(
                                    READ_LINK,
                                    descriptor,
                                    arena.allocateFrom(""),
                                    text,
                                    text.byteSize());
            return size < 0
                    ? Optional.empty()
                    : Optional.of(new String(text.asSlice(0, size).toArray(JAVA_BYTE), ISO_8859_1));
        }
    }

    static void close(int descriptor) {
        var _ = call(CLOSE, descriptor);
    }

    private static Object call(MethodHandle function, Object... arguments) {
        try {
            return function.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new LinkageError(function.toString(), e);
        }
    }
}
