package io.millrace.link.cluster;

import io.millrace.config.HostPort;
import io.millrace.link.connection.LinkSecrets;
import io.millrace.link.connection.SourceConnector;
import io.millrace.metadata.image.Link;
import io.millrace.model.Result;
import io.millrace.model.Task;
import io.millrace.model.link.SourceConfig;
import io.millrace.net.Loop;
import java.util.Arrays;
import java.util.function.Function;

/// Opens the sources of links. Any thread.
public record Sources(SourceConnector connector, LinkSecrets secrets) {

    /// Fails if the credentials of the link cannot be used. Nothing is sent yet.
    public Result<SourceCluster> open(Link link, Loop loop) {
        return configOf(link)
                .flatMap(config -> open(link.spec().from(), link.source().clusterId(), config, loop));
    }

    /// Fails if an address or a setting is invalid.
    ///
    /// @param clusterId empty for any cluster
    public Result<SourceCluster> open(String from, String clusterId, SourceConfig config, Loop loop) {
        try {
            var bootstrap =
                    Arrays.stream(from.split(",", -1)).map(Sources::address).toList();
            return Result.of(new SourceCluster(bootstrap, clusterId, connector.factory(config), loop));
        } catch (IllegalArgumentException e) {
            return Result.failed(String.valueOf(e.getMessage()));
        }
    }

    /// Errors do not repeat the text, which may be a URI with a password.
    private static HostPort address(String text) {
        var advice = "name the source as HOST:PORT, and its credentials with --source-config";
        if (text.contains("@") || text.contains("/")) throw new IllegalArgumentException(advice);
        try {
            var address = HostPort.parse(text.strip());
            if (!address.isWildcard() && address.port() > 0) return address;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(advice, e);
        }
        throw new IllegalArgumentException(advice);
    }

    public Result<SourceConfig> configOf(Link link) {
        return secrets.open(link.source().sealedConfig(), link.id())
                .map(Result::of)
                .orElseGet(() -> Result.failed(
                        "the credentials were encrypted with another cluster key: type `millrace link alter %s --source-config FILE`"
                                .formatted(link.name())));
    }

    /// Does some work with a source that was opened for it, and closes the source afterwards.
    public static <T> Task<T> use(Result<SourceCluster> opened, Function<SourceCluster, Task<T>> work) {
        var outcome =
                Task.completed(opened).guarded(SourceCluster::onUnusableAnswer).then(work);
        if (opened instanceof Result.Success<SourceCluster> source)
            outcome.thenAccept(_ -> source.value().close());
        return outcome;
    }
}
