package io.millrace.node.startup;

import java.util.ArrayDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Closes resources in reverse order of their creation. If closing one of them fails, the others are closed
/// nevertheless.
public final class CloseableStack implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(CloseableStack.class);

    private final ArrayDeque<AutoCloseable> resources = new ArrayDeque<>();

    /// Adds a resource, to be closed with this stack. Returns it.
    public <T extends AutoCloseable> T push(T resource) {
        resources.push(resource);
        return resource;
    }

    @Override
    public void close() {
        while (!resources.isEmpty()) {
            var last = resources.pop();
            try {
                last.close();
            } catch (Exception e) {
                LOG.error("{} could not be closed", last, e);
            }
        }
    }
}
