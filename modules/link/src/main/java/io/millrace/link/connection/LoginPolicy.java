package io.millrace.link.connection;

import io.millrace.model.link.NamePatterns;
import io.millrace.model.link.SourceConfig;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/// What a node allows the logins of links. Any thread.
///
/// @param iamBrokers the host names at which a link may log in with the node's own AWS credentials
/// @param isUpgraded whether all nodes know the logins that came with `ClusterLevel.COMPLETE_CUTOVERS`
public record LoginPolicy(NamePatterns iamBrokers, BooleanSupplier isUpgraded) {

    /// Allows every login for which the link has its own credentials.
    public static final LoginPolicy DEFAULT = new LoginPolicy(NamePatterns.NONE, () -> true);

    private static final Pattern EARLIER_SETTING = Pattern.compile(
            "(security|ssl)\\..*|sasl\\.(mechanism=(PLAIN|SCRAM|OAUTHBEARER)|jaas|login\\.callback.*=org\\.apache"
                    + "|oauthbearer\\.(token|client\\.credentials|header|scope=)).*",
            Pattern.DOTALL | Pattern.CASE_INSENSITIVE);

    /// Refuses valid settings with which a node of an earlier release would not copy the partitions that it leads.
    void checkKnownToAllNodes(SourceConfig config) {
        if (isUpgraded.getAsBoolean()) return;
        config.values().forEach((name, value) -> {
            if (!EARLIER_SETTING.matcher(name + "=" + value.strip()).matches())
                throw new IllegalArgumentException(
                        "this %s needs all nodes to run this release: then type `millrace cluster upgrade`"
                                .formatted(name));
        });
    }
}
