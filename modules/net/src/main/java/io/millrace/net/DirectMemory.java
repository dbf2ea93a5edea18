package io.millrace.net;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;

/// A direct buffer that can be freed explicitly instead of by the garbage collector.
///
/// All receive memory is allocated in this way, so that compiled code sees a single buffer type and is not
/// deoptimised. Buffers of an `Arena` have another type, and check on each access whether the arena is still open.
///
/// @param bytes the whole memory
record DirectMemory(ByteBuffer bytes) {

    private static final MethodHandle FREE = findFree();

    static DirectMemory allocate(int bytes) {
        return new DirectMemory(ByteBuffer.allocateDirect(bytes));
    }

    /// Frees the memory. The buffer must not be accessed afterwards.
    void free() {
        try {
            FREE.invokeExact(bytes);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a direct buffer could not be freed", e);
        }
    }

    /// `Unsafe.invokeCleaner`, the JDK's only way to free a direct buffer before the garbage collector does.
    private static MethodHandle findFree() {
        try {
            var type = Class.forName("sun.misc.Unsafe");
            var unsafe = type.getDeclaredField("theUnsafe");
            unsafe.setAccessible(true);
            return MethodHandles.lookup()
                    .findVirtual(type, "invokeCleaner", MethodType.methodType(void.class, ByteBuffer.class))
                    .bindTo(unsafe.get(null));
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }
}
