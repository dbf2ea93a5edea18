package io.millrace.node.recovery;

import io.millrace.rpc.PeerIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// What a node says about itself for a recovery.
///
/// @param hasQuorum whether its controller was in contact with a majority of the voters a moment ago
/// @param isServing whether it has started, and serves clients
/// @param voters    according to its Raft log; empty if it has no open log
/// @param metadata  all that it has, if that was requested
record SurvivorReport(
        int node,
        Generation generation,
        boolean hasQuorum,
        boolean isServing,
        List<Integer> voters,
        List<SurvivingMetadata> metadata) {

    /// Without the node and its generation, which are in the handshake.
    ByteBuffer encode() {
        var images = metadata.stream().map(SurvivingMetadata::encode).toList();
        int imageBytes =
                images.stream().mapToInt(image -> Integer.BYTES + image.length).sum();
        var out = ByteBuffer.allocate(3 + Integer.BYTES * voters.size() + imageBytes)
                .put((byte) (hasQuorum ? 1 : 0))
                .put((byte) (isServing ? 1 : 0))
                .put((byte) voters.size());
        voters.forEach(out::putInt);
        images.forEach(image -> out.putInt(image.length).put(image));
        return out.flip();
    }

    static SurvivorReport decode(PeerIdentity sender, ByteBuffer in) throws IOException {
        boolean hasQuorum = in.get() == 1;
        boolean isServing = in.get() == 1;
        var voters = new ArrayList<Integer>();
        for (int remaining = in.get(); remaining > 0; remaining--) voters.add(in.getInt());
        var metadata = new ArrayList<SurvivingMetadata>();
        while (in.hasRemaining()) {
            byte[] image = new byte[in.getInt()];
            in.get(image);
            metadata.add(SurvivingMetadata.decode(image));
        }
        return new SurvivorReport(sender.nodeId(), Generation.of(sender), hasQuorum, isServing, voters, metadata);
    }
}
