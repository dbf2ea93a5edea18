package io.millrace.certificate;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.SecureClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/// Loads Bouncy Castle, and our code that uses it, from jars that are not on the class path.
///
/// The jars are signed, so their manifests list thousands of classes. On the class path they would cost every process
/// time and memory, also one that never uses them. This loader reads no manifest: it trusts the jars like the others
/// in `lib`.
final class BouncyCastleLoader extends SecureClassLoader {

    private static final String LIBRARY = "org.bouncycastle.";
    private static final String OWN_CODE = "io.millrace.certificate.bouncycastle.";

    /// Guarded by the class: any thread may be the first to need it.
    private static @Nullable KeyOperations operations;

    /// Open as long as the process runs, because classes are loaded when they are first used.
    private final List<ZipFile> jars = new ArrayList<>();

    BouncyCastleLoader(List<Path> files) throws IOException {
        super(BouncyCastleLoader.class.getClassLoader());
        for (var file : files) jars.add(new ZipFile(file.toString()));
    }

    /// The first call loads the library: from the folder `lib` of a distribution, or else from the class path.
    static synchronized KeyOperations operations() {
        if (operations != null) return operations;
        try {
            var files = jarsOfDistribution();
            operations =
                    create(files.isEmpty() ? BouncyCastleLoader.class.getClassLoader() : new BouncyCastleLoader(files));
            return operations;
        } catch (IOException e) {
            throw new UncheckedIOException("the jars of Bouncy Castle cannot be read", e);
        }
    }

    static KeyOperations create(ClassLoader loader) {
        try {
            return loader.loadClass(OWN_CODE + "BouncyCastleKeys")
                    .asSubclass(KeyOperations.class)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | NoClassDefFoundError e) {
            throw new IllegalStateException("the jars of Bouncy Castle are missing in lib", e);
        }
    }

    private static List<Path> jarsOfDistribution() throws IOException {
        var location =
                BouncyCastleLoader.class.getProtectionDomain().getCodeSource().getLocation();
        try (var files = Files.list(Path.of(location.toURI()).getParent())) {
            return files.filter(file -> file.getFileName().toString().startsWith(LIBRARY))
                    .sorted()
                    .toList();
        } catch (URISyntaxException e) {
            throw new IOException(location + " is not a file", e);
        }
    }

    /// The parent must not define our code either, because it would not find the library for it.
    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(LIBRARY) && !name.startsWith(OWN_CODE)) return super.loadClass(name, resolve);
        var loaded = findLoadedClass(name);
        return loaded == null ? findClass(name) : loaded;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        var entryName = name.replace('.', '/') + ".class";
        try {
            var own = name.startsWith(OWN_CODE) ? getParent().getResourceAsStream(entryName) : null;
            if (own != null)
                return define(name, own, getClass().getProtectionDomain().getCodeSource());
            for (var jar : jars) {
                var entry = jar.getEntry(entryName);
                if (entry == null) continue;
                // some JDKs check the jar of a provider before they use its ciphers
                var source = new CodeSource(Path.of(jar.getName()).toUri().toURL(), new CodeSigner[0]);
                return define(name, jar.getInputStream(entry), source);
            }
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
        throw new ClassNotFoundException(name);
    }

    private Class<?> define(String name, InputStream content, CodeSource source) throws IOException {
        try (content) {
            var bytes = content.readAllBytes();
            return defineClass(name, bytes, 0, bytes.length, source);
        }
    }
}
