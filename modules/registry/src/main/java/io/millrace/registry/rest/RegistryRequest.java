package io.millrace.registry.rest;

/// A request to the REST API.
///
/// @param method      such as `GET`
/// @param path        as in the request, with its percent signs: a subject may contain an encoded slash
/// @param query       what follows the question mark, as in the request; empty if there is none
/// @param contentType of the body; empty if the header is missing
/// @param body        as text; empty if there is none
public record RegistryRequest(String method, String path, String query, String contentType, String body) {}
