package io.millrace.metadata.image;

/// The advertised address of one listener of a node.
///
/// @param listener the listener's name
/// @param host     as advertised, a name or an address
/// @param port     1 to 65535
/// @param protocol `PLAINTEXT`, `SSL`, `SASL_PLAINTEXT` or `SASL_SSL`
public record Endpoint(String listener, String host, int port, String protocol) {}
