package io.millrace.store;

import io.millrace.config.ConfigValues;
import io.millrace.config.ObjectStoreUrl;
import io.millrace.model.Failure;
import io.millrace.model.Result;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Loads the AWS SDK, and our code that uses it, from jars that are not on the class path. There, its three dozen
/// jars would cost every process time and memory, also one without a store.
final class SdkLoader extends URLClassLoader {

    /// How the names of the jars begin. The launcher has the same list.
    private static final List<String> JARS =
            List.of("software.amazon.", "org.apache.httpcomponents.", "org.reactivestreams.");

    private static final String OWN_CODE = "io.millrace.store.s3.";

    /// Guarded by the class: the thread of any store may be the first to need it.
    private static @Nullable ClassLoader loader;

    static {
        registerAsParallelCapable();
    }

    private SdkLoader(List<URL> jars) {
        super(jars.toArray(URL[]::new), SdkLoader.class.getClassLoader());
    }

    /// Takes a second or two. Sends nothing to the store.
    static Result<BlockingStore> openStore(ObjectStoreUrl.Bucket bucket, ConfigValues settings) {
        var thread = Thread.currentThread();
        var before = thread.getContextClassLoader();
        try {
            thread.setContextClassLoader(loader());
            return Result.of(loader().loadClass(OWN_CODE + "S3Store")
                    .asSubclass(BlockingStore.class)
                    .getConstructor(ObjectStoreUrl.Bucket.class, ConfigValues.class)
                    .newInstance(bucket, settings));
        } catch (IOException | URISyntaxException | ReflectiveOperationException | LinkageError e) {
            var problem = e instanceof InvocationTargetException && e.getCause() instanceof RuntimeException cause
                    ? String.valueOf(cause.getMessage())
                    : "the AWS SDK cannot be loaded from the folder lib: "
                            + Objects.requireNonNullElse(e.getCause(), e);
            return Result.failed(Failure.Kind.REFUSED, problem);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /// For the folder `lib` of a distribution; elsewhere the SDK is on the class path.
    private static synchronized ClassLoader loader() throws IOException, URISyntaxException {
        if (loader != null) return loader;
        var ownJar = SdkLoader.class.getProtectionDomain().getCodeSource().getLocation();
        var jars = new ArrayList<>(List.of(ownJar));
        try (var files = Files.list(Path.of(ownJar.toURI()).getParent())) {
            for (var file : files.sorted().toList())
                if (JARS.stream().anyMatch(String.valueOf(file.getFileName())::startsWith))
                    jars.add(file.toUri().toURL());
        }
        loader = jars.size() == 1 ? SdkLoader.class.getClassLoader() : new SdkLoader(jars);
        return loader;
    }

    /// The parent must not define our code, because it would not find the SDK for it.
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(OWN_CODE)) return super.loadClass(name, resolve);
        synchronized (getClassLoadingLock(name)) {
            var loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
