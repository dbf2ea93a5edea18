package io.millrace.acceptance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// How clients reach a cluster.
///
/// @param security the settings of a Java client for TLS
record ClientAccess(String bootstrap, Map<String, String> security) {

    static ClientAccess plaintext(String bootstrap) {
        return new ClientAccess(bootstrap, Map.of());
    }

    /// All settings of a client that also has `own`.
    Map<String, Object> settings(Map<String, ?> own) {
        var all = new HashMap<String, Object>(own);
        all.putAll(security);
        all.put("bootstrap.servers", bootstrap);
        return all;
    }

    /// The security settings as `NAME=VALUE`.
    List<String> securityLines() {
        return security.entrySet().stream().map(Object::toString).toList();
    }
}
