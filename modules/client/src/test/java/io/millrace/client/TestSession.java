package io.millrace.client;

import io.millrace.metadata.image.ClusterImage;
import io.millrace.metadata.image.MetadataRecord;
import io.millrace.model.access.Operation;
import java.net.InetAddress;
import java.util.List;

/// The session of a client on this machine. The test changes the metadata, and has the responses.
public abstract class TestSession implements KafkaSession {

    private final int nodeId;
    private final String user;
    private ClusterImage image;

    /// @param records of the metadata at the beginning
    protected TestSession(int nodeId, String user, MetadataRecord... records) {
        this.nodeId = nodeId;
        this.user = user;
        this.image = ClusterImage.EMPTY.after(List.of(records), 1);
    }

    public final synchronized void change(MetadataRecord... records) {
        image = image.after(List.of(records), image.index() + 1);
    }

    @Override
    public boolean allows(Operation operation, String topic) {
        return true;
    }

    @Override
    public final int nodeId() {
        return nodeId;
    }

    @Override
    public final String user() {
        return user;
    }

    @Override
    public final InetAddress address() {
        return InetAddress.getLoopbackAddress();
    }

    @Override
    public final synchronized ClusterImage image() {
        return image;
    }
}
