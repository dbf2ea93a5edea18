package io.millrace.request.activity;

import io.millrace.model.NameText;
import io.millrace.model.activity.ClientIdentity;
import io.millrace.net.Connection;
import java.util.Set;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Ties a connection to its entry in a [ClientTable], so that a request needs no lookup.
public final class ConnectedClient {

    private static final int MAX_SOFTWARE_CHARS = 128;

    private String software = "";
    private String version = "";
    private String clientId = "";
    private Set<String> userGroups = Set.of();
    private @Nullable KafkaPrincipal principal;
    private @Nullable ClientTable table;
    private @Nullable ClientActivity activity;
    private boolean hasFetched;
    private long committedHash;

    /// The entry for a request; null if the table has no room. A proxy may change the client id with each request.
    public @Nullable ClientActivity activity(
            ClientTable clients, Connection connection, KafkaPrincipal user, String id, long nowNs) {
        if (user.equals(principal) && id.equals(clientId) && (activity != null || clients.isFull())) return activity;
        disconnect();
        table = clients;
        principal = user;
        clientId = id;
        var address = connection.remoteAddress().getAddress();
        var host = address == null ? "" : address.getHostAddress();
        activity = clients.connect(new ClientIdentity(user.toString(), id, host, software, version, userGroups), nowNs);
        return activity;
    }

    /// The entry of the latest request; null if there is none.
    public @Nullable ClientActivity activity() {
        return activity;
    }

    /// The request is a fetch.
    public void onFetch(int maxWaitMs, long nowNs) {
        if (activity == null) return;
        if (!hasFetched) activity.addReaders(1);
        hasFetched = true;
        activity.onFetch(maxWaitMs, nowNs);
    }

    /// The request commits offsets. A repetition does not count: a consumer may send it in the background while
    /// its application hangs.
    public void onCommit(long hashOfOffsets, long nowNs) {
        if (activity != null && hashOfOffsets != committedHash) activity.onCommit(nowNs);
        committedHash = hashOfOffsets;
    }

    /// The client has logged in with these groups.
    public void setUserGroups(Set<String> groups) {
        userGroups = groups;
        disconnect();
    }

    /// The client has named its library.
    public void setSoftware(String name, String newVersion) {
        software = NameText.printable(name, MAX_SOFTWARE_CHARS);
        version = NameText.printable(newVersion, MAX_SOFTWARE_CHARS);
        disconnect();
    }

    /// The name of the client's library; empty if it is not known.
    public String software() {
        return software;
    }

    /// The version of that library.
    public String version() {
        return version;
    }

    /// The connection no longer counts for its entry.
    public void disconnect() {
        if (table != null && activity != null) table.disconnect(activity);
        if (hasFetched && activity != null) activity.addReaders(-1);
        hasFetched = false;
        activity = null;
        principal = null;
    }
}
