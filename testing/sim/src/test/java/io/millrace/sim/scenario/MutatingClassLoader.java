package io.millrace.sim.scenario;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.List;
import java.util.function.LongFunction;

/// Loads its own copy of all Millrace classes, with all mutations in them. Libraries come from the parent loader.
///
/// A run switches one [Mutation] on. With a copy for each mutation, the JIT compiler would take longer than the
/// seeds.
final class MutatingClassLoader extends ClassLoader {

    private static final String RELOADED_PREFIX = "io.millrace.";

    private final List<Mutation> mutations;

    MutatingClassLoader(List<Mutation> mutations) {
        super(MutatingClassLoader.class.getClassLoader());
        this.mutations = mutations;
    }

    /// Runs seeds of a scenario with one of the mutations.
    @SuppressWarnings("unchecked") // SeedRun implements it
    LongFunction<String> seeds(Scenario scenario, Mutation mutation) throws ReflectiveOperationException {
        if (!mutations.contains(mutation))
            throw new IllegalArgumentException("MutationTargetsTest does not list: " + mutation);
        loadClass(mutation.className()); // fail here if the mutation cannot be applied, and not inside a run
        return (LongFunction<String>) loadClass(SeedRun.class.getName())
                .getDeclaredConstructor(String.class, int.class)
                .newInstance(scenario.name(), mutations.indexOf(mutation));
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
            var original = bytes;
            for (var mutation : mutations)
                if (name.equals(mutation.className())) bytes = withBranches(bytes, original, mutation);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /// Begins each method that the mutation changes with a branch to its changed code.
    private byte[] withBranches(byte[] current, byte[] original, Mutation mutation) {
        var file = ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG);
        var mutant = file.parse(mutation.mutate(original));
        return file.transformClass(file.parse(current), (type, element) -> {
            if (element instanceof MethodModel method && mutation.isTarget(method)) {
                var changed = mutant.methods().stream()
                        .filter(other -> other.methodName().equals(method.methodName())
                                && other.methodType().equals(method.methodType()))
                        .findFirst()
                        .flatMap(MethodModel::code)
                        .orElseThrow();
                type.withMethodBody(
                        method.methodName(), method.methodType(), method.flags().flagsMask(), code -> {
                            var unchanged = code.newLabel();
                            code.loadConstant(mutations.indexOf(mutation))
                                    .invokestatic(
                                            ClassDesc.of(SeedRun.class.getName()),
                                            "isActive",
                                            MethodTypeDesc.ofDescriptor("(I)Z"))
                                    .ifeq(unchanged)
                                    .transform(changed, CodeTransform.ACCEPT_ALL)
                                    .labelBinding(unchanged)
                                    .transform(method.code().orElseThrow(), CodeTransform.ACCEPT_ALL);
                        });
            } else {
                type.with(element);
            }
        });
    }
}
