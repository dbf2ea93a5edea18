package io.millrace.model.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Map;

/// Asks the C library of Linux how it words errors, with the function that the JDK uses for its exceptions.
final class ErrorTexts {

    private static final int MAX_TEXT_BYTES = 256;

    /// musl accepts this name too. The library is loaded already, so opening it takes no file descriptor.
    /// The linker's default lookup opens a file at its first use, which fails when too many files are open.
    private static final String C_LIBRARY = "libc.so.6";

    /// Where macOS differs from the usual texts.
    private static final Map<Errno, String> OF_MACOS = Map.of(
            Errno.EDQUOT,
            "Disc quota exceeded",
            Errno.EADDRNOTAVAIL,
            "Can't assign requested address",
            Errno.EILSEQ,
            "Illegal byte sequence");

    private ErrorTexts() {}

    /// The text of each error; none on an unknown system, or if its library cannot be called.
    @SuppressWarnings("restricted") // the launcher permits it
    static Map<Errno, String> load() {
        var texts = new EnumMap<Errno, String>(Errno.class);
        if (System.getProperty("os.name", "").startsWith("Mac")) return OF_MACOS;
        if (!System.getProperty("os.name", "").equals("Linux") || ADDRESS.byteSize() != Long.BYTES) return texts;
        try (var arena = Arena.ofConfined()) {
            var linker = Linker.nativeLinker();
            var function = find(linker, arena, "__xpg_strerror_r");
            if (function.address() == 0) function = find(linker, arena, "strerror_r");
            var strerror =
                    linker.downcallHandle(function, FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_LONG));
            var buffer = arena.allocate(MAX_TEXT_BYTES);
            for (var error : Errno.values()) {
                int result = (int) strerror.invokeExact(error.linuxNumber(), buffer, buffer.byteSize());
                if (result == 0) texts.put(error, decode(buffer));
            }
        } catch (Throwable _) {
            // this runs while an error is handled, so it must not add another; the usual texts are still recognized
            texts.clear();
        }
        return texts;
    }

    /// A function as the dynamic linker binds it in this process; address 0 if there is none.
    @SuppressWarnings("restricted") // the launcher permits it
    static MemorySegment find(Linker linker, Arena arena, String name) throws Throwable {
        var address = SymbolLookup.libraryLookup(C_LIBRARY, arena)
                .find("dlsym")
                .orElseGet(() -> linker.defaultLookup().findOrThrow("dlsym")); // glibc before 2.34 has it in libdl
        var dlsym = linker.downcallHandle(address, FunctionDescriptor.of(ADDRESS, ADDRESS, ADDRESS));
        return (MemorySegment) dlsym.invokeExact(MemorySegment.NULL, arena.allocateFrom(name));
    }

    private static String decode(MemorySegment text) {
        int length = 0;
        while (text.get(JAVA_BYTE, length) != 0) length++;
        var charset = Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"), StandardCharsets.UTF_8);
        return new String(text.asSlice(0, length).toArray(JAVA_BYTE), charset);
    }
}
