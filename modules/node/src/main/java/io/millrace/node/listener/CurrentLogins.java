package io.millrace.node.listener;

import io.millrace.config.ConfigValues;
import io.millrace.node.startup.StartupException;
import io.millrace.request.login.SaslLogin;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How clients log in on a listener now. As in Kafka, the mechanisms and the users of PLAIN can be changed while
/// the node runs. If the changed settings are invalid, the old ones stay in use. Any thread may use it.
public final class CurrentLogins implements Supplier<SaslLogin.Settings> {

    private static final Logger LOG = LoggerFactory.getLogger(CurrentLogins.class);

    /// The logins that result from the settings.
    ///
    /// @param problem why other ones are used; empty if the settings are valid
    private record Current(ConfigValues values, SaslLogin.Settings logins, String problem) {}

    private final String listener;
    private final Supplier<ConfigValues> values;

    /// Volatile: all event loops share it; if two read changed settings at once, either result will do.
    private volatile Current latest;

    /// @param atStart the logins when the node was started
    /// @param values  the current settings of the node; the same object until one of them may have changed
    public CurrentLogins(String listener, SaslLogin.Settings atStart, Supplier<ConfigValues> values) {
        this.listener = listener;
        this.values = values;
        this.latest = new Current(ConfigValues.EMPTY, atStart, "");
    }

    @Override
    public SaslLogin.Settings get() {
        var now = values.get();
        var known = latest;
        if (known.values() == now) return known.logins();
        var next = read(now, known);
        latest = next;
        return next.logins();
    }

    private Current read(ConfigValues now, Current known) {
        try {
            return new Current(now, ListenerLogins.changed(now, listener, known.logins()), "");
        } catch (StartupException e) {
            var problem = String.valueOf(e.getMessage());
            if (!problem.equals(known.problem()))
                LOG.warn("the changed settings for logins cannot be used, the old ones stay: {}", problem);
            return new Current(now, known.logins(), problem);
        }
    }
}
