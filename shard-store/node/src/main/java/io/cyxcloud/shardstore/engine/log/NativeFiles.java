package io.cyxcloud.shardstore.engine.log;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps libc calls that Java lacks. {@code fallocate(2)} with FALLOC_FL_KEEP_SIZE preallocates
 * blocks past the end of a file, and {@code truncate(2)} to the current size frees them. Where they
 * are unsupported, files simply grow as they are written. Thread-safe.
 */
final class NativeFiles {
    private static final Logger LOG = LoggerFactory.getLogger(NativeFiles.class);
    private static final int READ_ONLY = 0; // O_RDONLY
    private static final int WRITE_ONLY = 1; // O_WRONLY
    private static final int KEEP_SIZE = 1; // FALLOC_FL_KEEP_SIZE

    private static final int PUNCH_HOLE = 2; // FALLOC_FL_PUNCH_HOLE

    private record Calls(
            MethodHandle open,
            MethodHandle close,
            MethodHandle allocate,
            MethodHandle truncate,
            MethodHandle sync) {}

    private static final @Nullable Calls CALLS = link();

    private NativeFiles() {}

    /** Preallocates blocks for a range and returns whether that succeeded. */
    static boolean reserve(Path file, long fromBytes, long lengthBytes) {
        return allocate(file, KEEP_SIZE, fromBytes, lengthBytes);
    }

    /** Frees the blocks of a range, which then reads as zeros. Returns false if unsupported. */
    static boolean punchHole(Path file, long fromBytes, long lengthBytes) {
        return allocate(file, KEEP_SIZE | PUNCH_HOLE, fromBytes, lengthBytes);
    }

    private static boolean allocate(Path file, int mode, long fromBytes, long lengthBytes) {
        Calls calls = CALLS;
        if (calls == null) {
            return false;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(file.toString());
            int descriptor = (int) calls.open.invokeExact(name, WRITE_ONLY);
            if (descriptor < 0) {
                return false;
            }
            int failed = (int) calls.allocate.invokeExact(descriptor, mode, fromBytes, lengthBytes);
            var _ = (int) calls.close.invokeExact(descriptor);
            return failed == 0;
        } catch (Throwable e) {
            throw new LinkageError("fallocate", e);
        }
    }

    /** Frees preallocated blocks beyond {@code sizeBytes}, which becomes the file's size. */
    static void trim(Path file, long sizeBytes) {
        Calls calls = CALLS;
        if (calls == null) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(file.toString());
            if ((int) calls.truncate.invokeExact(name, sizeBytes) != 0) {
                LOG.warn("{}: failed to free preallocated space", file);
            }
        } catch (Throwable e) {
            throw new LinkageError("truncate", e);
        }
    }

    /** Tries to commit the whole file system that holds a directory. */
    static void syncFileSystem(Path directory) {
        Calls calls = CALLS;
        if (calls == null) {
            return;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment name = arena.allocateFrom(directory.toString());
            int descriptor = (int) calls.open.invokeExact(name, READ_ONLY);
            if (descriptor >= 0) {
                var _ = (int) calls.sync.invokeExact(descriptor);
                var _ = (int) calls.close.invokeExact(descriptor);
            }
        } catch (Throwable e) {
            throw new LinkageError("syncfs", e);
        }
    }

    @SuppressWarnings("restricted") // Links only well-known libc signatures.
    private static @Nullable Calls link() {
        try {
            Linker linker = Linker.nativeLinker();
            SymbolLookup library = linker.defaultLookup();
            var integer = ValueLayout.JAVA_INT;
            // off_t is 64 bits on the platforms that have these calls.
            var offset = ValueLayout.JAVA_LONG;
            var address = ValueLayout.ADDRESS;
            return new Calls(
                    linker.downcallHandle(
                            library.findOrThrow("open"),
                            FunctionDescriptor.of(integer, address, integer),
                            Linker.Option.firstVariadicArg(2)),
                    linker.downcallHandle(
                            library.findOrThrow("close"), FunctionDescriptor.of(integer, integer)),
                    linker.downcallHandle(
                            library.findOrThrow("fallocate"),
                            FunctionDescriptor.of(integer, integer, integer, offset, offset)),
                    linker.downcallHandle(
                            library.findOrThrow("truncate"),
                            FunctionDescriptor.of(integer, address, offset)),
                    linker.downcallHandle(
                            library.findOrThrow("syncfs"),
                            FunctionDescriptor.of(integer, integer)));
        } catch (RuntimeException | LinkageError e) {
            LOG.info("segments are not preallocated: {}", e.toString());
            return null;
        }
    }
}
