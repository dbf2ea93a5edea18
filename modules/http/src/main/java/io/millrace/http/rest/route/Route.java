package io.millrace.http.rest.route;

import java.io.IOException;

/// What the REST API does for one method and path.
@FunctionalInterface
public interface Route {

    /// @throws Problem     when the request is not carried out
    /// @throws IOException when the cluster does not answer; the request may have been carried out
    RestResponse handle(RestRequest request) throws Problem, IOException, InterruptedException;

    /// Whether the route charges the memory for its messages itself. Otherwise the values of the body are charged
    /// before it runs, and for a GET a response like its recent responses.
    default boolean countsMemory() {
        return false;
    }
}
