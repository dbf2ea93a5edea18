package io.millrace.config;

import java.util.List;

/// The settings that say where a node looks for its cluster. They take any text, because earlier releases did.
public final class PeerSettings {

    public static final ConfigKey<List<String>> VOTERS = ConfigKey.ofUncheckedList("controller.quorum.voters")
            .doc("Where a node looks for its cluster: ID@HOST:PORT of several nodes. New nodes with the same list and"
                    + " token form one cluster.")
            .differsFromKafka("the cluster chooses its voters and node ids itself");

    public static final ConfigKey<List<String>> BOOTSTRAP_SERVERS = ConfigKey.ofUncheckedList(
                    "controller.quorum.bootstrap.servers")
            .doc("The same as controller.quorum.voters, without ids; used if that is not set.")
            .differsFromKafka("only a node without data refuses a malformed list");

    private PeerSettings() {}
}
