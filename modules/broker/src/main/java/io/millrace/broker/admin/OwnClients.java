package io.millrace.broker.admin;

import io.millrace.model.activity.ClientIdentity;
import io.millrace.request.RequestContext;
import java.util.Set;

/// Recognizes the command line, the HTTP port and links, also of older releases. They know all settings, so the
/// rules that protect settings from Kafka's tools do not apply to them. This grants no permission.
final class OwnClients {

    /// Released clients send these ids, so they never change.
    private static final Set<String> IDS = Set.of(ClientIdentity.COMMAND_LINE_ID, "http", "millrace-link");

    private OwnClients() {}

    static boolean haveSent(RequestContext request) {
        return IDS.contains(request.clientId());
    }
}
