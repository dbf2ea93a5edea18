package io.millrace.sim.scenario;

import java.io.IOException;
import java.util.function.LongFunction;

/// Loads its own copy of all Millrace classes, one of them with a [Mutation]. Libraries come from the parent
/// loader.
final class MutatingClassLoader extends ClassLoader {

    private static final String RELOADED_PREFIX = "io.millrace.";

    private final Mutation mutation;

    MutatingClassLoader(Mutation mutation) {
        super(MutatingClassLoader.class.getClassLoader());
        this.mutation = mutation;
    }

    /// Runs seeds of a scenario with the classes of this loader.
    @SuppressWarnings("unchecked") // SeedRun implements it
    LongFunction<String> seeds(Scenario scenario) throws ReflectiveOperationException {
        loadClass(mutation.className()); // fail here if the mutation cannot be applied, and not inside a run
        return (LongFunction<String>) loadClass(SeedRun.class.getName())
                .getDeclaredConstructor(String.class)
                .newInstance(scenario.name());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith(RELOADED_PREFIX)) return super.loadClass(name, resolve);
        synchronized (getClassLoadingLock(name)) {
            var known = findLoadedClass(name);
            return known != null ? known : define(name);
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        try (var in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) throw new ClassNotFoundException(name);
            var bytes = in.readAllBytes();
            if (name.equals(mutation.className())) bytes = mutation.mutate(bytes);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
