package io.millrace.acceptance;

import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.ClassOrdererContext;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/// Lets a scenario start when the machine has capacity for its [Weight]. Nodes on an overloaded machine miss
/// heartbeats, which is a fault that no test has asked for.
///
/// Every scenario waits on a thread of its own, so a light scenario can pass a heavy scenario that does not fit. JUnit
/// calls a listener on that thread, before the class is instantiated or a timeout begins.
public final class Admission implements TestExecutionListener, ClassOrderer {

    /// Two cores run one cluster at a time. More makes no run shorter: nodes and clients use CPU time while they wait.
    private static final int CAPACITY = Integer.getInteger(
            "acceptance.capacity", 1 + 2 * Runtime.getRuntime().availableProcessors());

    /// For a class whose tests run concurrently.
    private static final int MAX_TESTS_PER_CLASS = 4;

    /// Heavy scenarios run one at a time, and slow scenarios take longest. If they came last, they would run on an
    /// otherwise idle machine.
    private static final Comparator<Class<?>> ORDER = Comparator.<Class<?>>comparingInt(type -> -weightOf(type))
            .thenComparing(type -> !type.isAnnotationPresent(Slow.class))
            .thenComparing(Class::getName);

    private final Capacity<Class<?>> machine = new Capacity<>(CAPACITY, Admission::weightOf, ORDER);
    private final Map<String, Semaphore> testsByClass = new ConcurrentHashMap<>();

    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors().sort(Comparator.comparing(one -> one.getTestClass(), ORDER));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isScenario(test)) machine.acquire(classOf(test));
        else if (test.isTest()) testsBeside(test).acquireUninterruptibly();
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (isScenario(test)) machine.release(classOf(test));
        else if (test.isTest()) testsBeside(test).release();
    }

    private Semaphore testsBeside(TestIdentifier test) {
        var className = test.getUniqueIdObject().getSegments().get(1).getValue();
        return testsByClass.computeIfAbsent(className, _ -> new Semaphore(MAX_TESTS_PER_CLASS));
    }

    static boolean isScenario(TestIdentifier test) {
        return test.getUniqueIdObject().getLastSegment().getType().equals("class");
    }

    static Class<?> classOf(TestIdentifier scenario) {
        return ((ClassSource) scenario.getSource().orElseThrow()).getJavaClass();
    }

    static int weightOf(Class<?> scenario) {
        var weight = scenario.getAnnotation(Weight.class);
        return weight == null ? 1 : Math.min(weight.value(), CAPACITY);
    }
}
