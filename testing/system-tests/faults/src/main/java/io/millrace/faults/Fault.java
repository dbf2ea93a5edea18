package io.millrace.faults;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// One action on one kind of target, written like `kill-leader`. Several faults that overlap are joined by
/// `+`.
record Fault(Action action, Target target) {

    enum Action {
        /// SIGKILL.
        KILL,
        /// SIGTERM, and waiting for the clean shutdown.
        STOP,
        /// Leadership moves to other nodes; the node keeps its replicas.
        DRAIN,
        /// SIGKILL, and the loss of everything that was not synced, as in a power failure.
        UNPLUG,
        /// SIGKILL, and a restart with an empty data directory. The data is back when healed.
        EMPTY,
        /// The file system with its data becomes read-only, as after an I/O error.
        READONLY,
        /// The file system with its data does not respond to writes.
        FREEZE,
        /// The file system with its data is full.
        FILL,
        /// The process may open no more files or connections.
        STARVE,
        /// A bit flips in the active segment of each partition that it leads.
        CORRUPT,
        /// Its wall clock is 400 days ahead.
        AHEAD,
        /// SIGSTOP until healed. Afterwards the process does not know that time has passed.
        PAUSE,
        /// A network partition from all other nodes and the clients.
        ISOLATE,
        /// A network partition from the other nodes; clients still reach it.
        SEVER,
        /// Packets from it to the other nodes are dropped; it receives theirs.
        MUTE,
        /// Packets from the other nodes to it are dropped; they receive its own.
        DEAFEN,
        /// A network partition between it and one other node; both reach all others.
        SPLIT;

        boolean isNetworkPartition() {
            return switch (this) {
                case ISOLATE, SEVER, MUTE, DEAFEN, SPLIT -> true;
                case KILL, STOP, DRAIN, UNPLUG, EMPTY, READONLY, FREEZE, FILL, STARVE, CORRUPT, AHEAD, PAUSE -> false;
            };
        }

        /// Whether clients notice it at once, because their connections close or they get an error.
        boolean isNoticedAtOnce() {
            return switch (this) {
                case KILL, STOP, DRAIN, UNPLUG, EMPTY -> true;
                case READONLY, FREEZE, FILL, STARVE, CORRUPT, AHEAD, PAUSE, ISOLATE, SEVER, MUTE, DEAFEN, SPLIT ->
                    false;
            };
        }
    }

    enum Target {
        /// The leader of a random partition.
        LEADER,
        /// The leader of the metadata quorum.
        CONTROLLER,
        ONE,
        TWO,
        ALL
    }

    /// @throws IllegalArgumentException when the text is malformed
    static List<Fault> parseAll(String fault) {
        return Arrays.stream(fault.split("\\+", -1)).map(Fault::parse).toList();
    }

    private static Fault parse(String text) {
        int dash = text.indexOf('-');
        if (dash < 0) throw new IllegalArgumentException(text + " is not ACTION-TARGET, such as kill-leader");
        return new Fault(
                findByName(Action.values(), text.substring(0, dash)),
                findByName(Target.values(), text.substring(dash + 1)));
    }

    private static <E extends Enum<E>> E findByName(E[] all, String word) {
        for (var constant : all) if (constant.name().toLowerCase(Locale.ROOT).equals(word)) return constant;
        var known = Arrays.stream(all)
                .map(constant -> constant.name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(", "));
        throw new IllegalArgumentException(word + " is not one of " + known);
    }
}
