package io.millrace.model;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// What a node does in its cluster, as in Kafka's `process.roles`.
public enum NodeRoles {
    COMBINED("broker,controller"),
    BROKER("broker"),
    CONTROLLER("controller");

    private final String text;

    NodeRoles(String text) {
        this.text = text;
    }

    /// The roles with these names, in any order. Empty if there is no name, or an unknown name.
    public static Optional<NodeRoles> of(Collection<String> names) {
        var sorted = names.stream().distinct().sorted().toList();
        return Arrays.stream(values())
                .filter(roles -> roles.names().equals(sorted))
                .findFirst();
    }

    /// Whether the node may hold replicas, and is offered to clients.
    public boolean isBroker() {
        return this != CONTROLLER;
    }

    /// Whether the node may be a voter of the metadata quorum.
    public boolean isController() {
        return this != BROKER;
    }

    /// In alphabetical order.
    public List<String> names() {
        return List.of(text.split(",", -1));
    }

    /// As the value of `process.roles`.
    @Override
    public String toString() {
        return text;
    }
}
