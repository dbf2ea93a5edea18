package io.millrace.model.access;

/// Who sends a request, and from where.
///
/// @param principal type and name of the user, such as `User:anna`
/// @param host      the address, such as `10.0.0.7`
public record Client(String principal, String host) {}
