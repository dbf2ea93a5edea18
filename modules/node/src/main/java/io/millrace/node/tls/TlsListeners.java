package io.millrace.node.tls;

import io.millrace.config.ConfigValues;
import io.millrace.model.Promise;
import io.millrace.net.Loop;
import io.millrace.request.NodeSettingsCheck;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/// The listeners of this node that use TLS, for Kafka clients and for HTTP: renews their certificates, and checks
/// changes of their settings.
///
/// @param files reads the files of the certificates; not an event loop
public record TlsListeners(List<ListenerTls> listeners, Executor files) {

    /// Loads the certificates of the current settings, and starts to look for changed ones. Blocks while it reads
    /// the files.
    ///
    /// @param values the current settings of this node
    public void startRenewal(Loop loop, Supplier<ConfigValues> values) {
        for (var tls : listeners) {
            tls.renew(values.get());
            tls.startRenewal(loop, files, values);
        }
    }

    /// Loads changed certificates at once. Blocks while it reads the files.
    public void renew(ConfigValues values) {
        for (var tls : listeners) tls.renew(values);
    }

    /// Checks that changed settings can be used here.
    ///
    /// @param logins why clients could not log in with the settings; empty if they could
    public NodeSettingsCheck check(Function<ConfigValues, Optional<String>> logins) {
        return (values, loop) -> {
            var problem = new Promise<Optional<String>>();
            files.execute(() -> {
                var found = listeners.stream()
                        .flatMap(tls -> tls.findProblem(values).stream())
                        .findFirst()
                        .or(() -> logins.apply(values));
                loop.execute(() -> problem.complete(found));
            });
            return problem;
        };
    }
}
