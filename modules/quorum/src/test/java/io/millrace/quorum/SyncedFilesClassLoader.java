package io.millrace.quorum;

import io.millrace.quorum.log.VoterStorage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Loads Apache Ratis, and the package that uses it, a second time: their syncs are reported to [SyncedFiles].
final class SyncedFilesClassLoader extends ClassLoader {

    private static final ClassDesc CHANNEL =
            FileChannel.class.describeConstable().orElseThrow();
    private static final ClassDesc RECORDER =
            SyncedFiles.class.describeConstable().orElseThrow();

    /// Replaces calls of `FileChannel.open` and `FileChannel.force`.
    private static final CodeTransform REPORT_SYNCS = (builder, element) -> {
        if (!(element instanceof InvokeInstruction call)
                || !call.owner().asSymbol().equals(CHANNEL)) {
            builder.with(element);
        } else if (call.name().equalsString("open")) {
            builder.invokestatic(RECORDER, "open", call.typeSymbol());
        } else if (call.name().equalsString("force")) {
            builder.invokestatic(RECORDER, "force", call.typeSymbol().insertParameterTypes(0, CHANNEL));
        } else {
            builder.with(element);
        }
    };

    SyncedFilesClassLoader() {
        super(SyncedFilesClassLoader.class.getClassLoader());
    }

    /// The storage of a voter, with rewritten classes.
    VoterStorage storage(Path dir, String clusterId, int node) {
        try {
            return (VoterStorage) loadClass("io.millrace.quorum.ratis.RatisStorage")
                    .getConstructor(Path.class, String.class, int.class)
                    .newInstance(dir, clusterId, node);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean isRewritten(String name) {
        return name.startsWith("io.millrace.quorum.ratis.")
                || (name.startsWith("org.apache.ratis.") && !name.startsWith("org.apache.ratis.thirdparty."));
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!isRewritten(name)) return super.loadClass(name, resolve);
        synchronized (getClassLoadingLock(name)) {
            var loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        try (var in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) throw new ClassNotFoundException(name);
            byte[] bytes = in.readAllBytes();
            if (new String(bytes, StandardCharsets.ISO_8859_1).contains(FileChannel.class.getSimpleName())) {
                var parser = ClassFile.of();
                bytes = parser.transformClass(
                        parser.parse(bytes), ClassTransform.transformingMethodBodies(REPORT_SYNCS));
            }
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
