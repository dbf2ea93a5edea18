package io.millrace.quorum;

import io.millrace.config.HostPort;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The state of the metadata quorum, as the controller sees it.
///
/// @param leader         the id of the controller, -1 when there is none
/// @param term           the Raft term of the controller
/// @param committedIndex the latest committed index
/// @param voters         the voters
/// @param observers      the observers: nodes that fetch the metadata without being voters
public record QuorumView(int leader, long term, long committedIndex, List<Member> voters, List<Member> observers) {

    public static final QuorumView NONE = new QuorumView(-1, 0, 0, List.of(), List.of());

    public QuorumView {
        voters = List.copyOf(voters);
        observers = List.copyOf(observers);
    }

    /// A voter or observer.
    ///
    /// @param index        the latest committed index that the node has reported, -1 when unknown
    /// @param contactAgeMs how long ago the controller was in contact with it
    public record Member(int node, long index, long contactAgeMs) {}

    ByteBuffer encode() {
        var out = ByteBuffer.allocate(28 + 20 * (voters.size() + observers.size()))
                .putInt(leader)
                .putLong(term)
                .putLong(committedIndex);
        write(voters, out);
        write(observers, out);
        return out.flip();
    }

    /// For a process that looks for the cluster. The addresses follow the view, where older releases ignore them.
    ByteBuffer encode(List<HostPort> addresses) {
        var view = encode();
        var lines = StandardCharsets.UTF_8.encode(
                addresses.stream().map(HostPort::toString).collect(Collectors.joining("\n")));
        return ByteBuffer.allocate(view.remaining() + lines.remaining())
                .put(view)
                .put(lines)
                .flip();
    }

    /// The addresses of nodes that follow an encoded view; empty if an older release has sent it.
    public static List<HostPort> decodeAddresses(ByteBuffer in) {
        var _ = decode(in);
        return StandardCharsets.UTF_8
                .decode(in)
                .toString()
                .lines()
                .map(HostPort::parse)
                .toList();
    }

    static QuorumView decode(ByteBuffer in) {
        return new QuorumView(in.getInt(), in.getLong(), in.getLong(), read(in), read(in));
    }

    private static void write(List<Member> members, ByteBuffer out) {
        out.putInt(members.size());
        for (var member : members)
            out.putInt(member.node()).putLong(member.index()).putLong(member.contactAgeMs());
    }

    private static List<Member> read(ByteBuffer in) {
        var members = new ArrayList<Member>();
        for (int remaining = in.getInt(); remaining > 0; remaining--)
            members.add(new Member(in.getInt(), in.getLong(), in.getLong()));
        return members;
    }
}
