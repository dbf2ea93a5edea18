package io.millrace.acceptance;

import java.util.Comparator;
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
/// JUnit calls a listener on the thread of the class, before the class is instantiated or a timeout begins.
public final class Admission implements TestExecutionListener, ClassOrderer {

    /// Two cores run one cluster at a time. More makes no run shorter: nodes and clients use CPU time while they wait.
    private static final int CAPACITY = Integer.getInteger(
            "acceptance.capacity", 1 + 2 * Runtime.getRuntime().availableProcessors());

    private final Semaphore free = new Semaphore(CAPACITY, true);

    /// Heavy scenarios take longest. If they came last, they would run on an otherwise idle machine.
    @Override
    public void orderClasses(ClassOrdererContext context) {
        context.getClassDescriptors().sort(Comparator.comparingInt(one -> -weightOf(one.getTestClass())));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (isScenario(test)) free.acquireUninterruptibly(weightOf(test));
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (isScenario(test)) free.release(weightOf(test));
    }

    private static boolean isScenario(TestIdentifier test) {
        return test.getUniqueIdObject().getLastSegment().getType().equals("class");
    }

    private static int weightOf(TestIdentifier scenario) {
        return weightOf(((ClassSource) scenario.getSource().orElseThrow()).getJavaClass());
    }

    private static int weightOf(Class<?> scenario) {
        var weight = scenario.getAnnotation(Weight.class);
        return weight == null ? 1 : Math.min(weight.value(), CAPACITY);
    }
}
