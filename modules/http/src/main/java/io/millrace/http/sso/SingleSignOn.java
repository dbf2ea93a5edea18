package io.millrace.http.sso;

import io.millrace.http.rest.route.Problem;
import java.net.URI;

/// The steps of a login at an identity provider. The browser keeps the session, so any node can serve any step.
///
/// Each step may block. Its [Problem] has status 401 if it is refused, and 503 if the provider fails.
public interface SingleSignOn {

    /// A login that has begun.
    ///
    /// @param url    the login page of the provider
    /// @param ticket for [#finish]
    record Attempt(URI url, String ticket) {}

    /// A user who has logged in.
    ///
    /// @param token  a bearer token for the HTTP port of any node
    /// @param ticket for [#renew] and [#logout]
    record Session(String user, String token, String ticket) {}

    /// Begins a login.
    Attempt start() throws Problem, InterruptedException;

    /// Completes a login.
    ///
    /// @param query with which the provider has sent the browser back, without the `?`
    Session finish(String ticket, String query) throws Problem, InterruptedException;

    /// Asks the provider whether the user may go on, and with which groups.
    Session renew(String ticket) throws Problem, InterruptedException;

    /// The outcome of a logout.
    ///
    /// @param page       that the browser opens next
    /// @param isRecorded false if the cluster has not confirmed the logout, so that copies of the session may last
    record Logout(URI page, boolean isRecorded) {

        /// The error response for a logout that was not recorded. The console matches its title.
        public static Problem notRecorded() {
            return Problem.of(
                    503,
                    "logout not recorded",
                    "the cluster could not record the logout, so a copy of this session stays valid until it expires",
                    "try again; the log of the node has the reason");
        }
    }

    /// Ends a session at all nodes. Can be repeated.
    Logout logout(String ticket) throws Problem, InterruptedException;
}
