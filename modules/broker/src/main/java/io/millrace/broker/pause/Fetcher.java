package io.millrace.broker.pause;

import org.jspecify.annotations.Nullable;

/// Who has sent a fetch.
///
/// @param id         equal for all fetches of one reader
/// @param group      null unless the fetch names it, as the members over HTTP do
/// @param timeNs     when the request arrived
record Fetcher(String id, String address, @Nullable String group, long timeNs) {}
