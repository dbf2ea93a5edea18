package org.apache.ratis.util;

import java.util.function.Supplier;

/// Replaces the class of this name in Ratis, because it comes first on the class path. Registers nothing.
///
/// Ratis registers a JMX bean for every server. That makes the JVM initialize all of its management, including
/// the flight recorder, which is a third of the startup time, for a bean that nobody reads. If Ratis changes its
/// class, or its own one is found first, everything still works.
public class JmxRegister {

    /// Called by Ratis.
    public JmxRegister() {}

    /// Registers nothing, so the returned name is empty.
    public String register(Object bean, Iterable<Supplier<String>> names) {
        return "";
    }

    /// Does nothing.
    public boolean unregister() {
        return true;
    }
}
