package io.millrace.metadata.command;

/// A request to the controller. Random values and settings of the requesting node are arguments, so that decisions
/// are deterministic.
public sealed interface ControllerCommand
        permits UndoCommand,
                ClusterCommand,
                NodeCommand,
                ReplicaCommand,
                TopicCommand,
                ConfigCommand,
                AccessCommand,
                LoginCommand,
                TokenCommand,
                StoreCommand,
                LinkCommand {}
