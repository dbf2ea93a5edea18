package io.millrace.model.activity;

import io.millrace.model.NameText;
import java.util.Set;

/// Who a client is. Connections with the same identity count as one client.
///
/// @param principal such as `User:anna`
/// @param address   the IP address
/// @param software  the name of its library; empty if it has not told it, and then `version` is empty too
/// @param userGroups the groups in its token. Only the node that it is connected to knows them: they are not sent
public record ClientIdentity(
        String principal, String clientId, String address, String software, String version, Set<String> userGroups) {

    /// The client id of every `millrace` command.
    public static final String COMMAND_LINE_ID = "millrace-cli";

    private static final int MAX_CHARS = 128;

    public ClientIdentity {
        clientId = shortened(clientId);
        software = NameText.printable(software, MAX_CHARS);
        version = NameText.printable(version, MAX_CHARS);
    }

    /// A client without groups.
    public ClientIdentity(String principal, String clientId, String address, String software, String version) {
        this(principal, clientId, address, software, version, Set.of());
    }

    /// The principal without its type.
    public String user() {
        return principal.substring(principal.indexOf(':') + 1);
    }

    /// A client id as an identity has it.
    public static String shortened(String clientId) {
        return NameText.printable(clientId, MAX_CHARS);
    }
}
