/// # broker.access: which rights each request needs
///
/// [ApiAccess] has an [AccessCheck] for every API. A check passes a request on to its handler only as far as the
/// client has the rights for it, and adds errors to the response for the rest. So handlers need not know about
/// access control, apart from Fetch, whose requests do not name all their partitions.
///
/// - **Responsible for** the same checks and error codes as Apache Kafka 4.4, in its KafkaApis and ControllerApis.
/// - **Not responsible for** who the client is (`request.login`), and what ACLs allow ([io.millrace.model.access]).
/// - **Used by** [io.millrace.broker.ApiTable], for requests of clients; other nodes may do everything.
/// - **Thread** a check runs on the connection's event loop, with the ACLs that the loop has in this iteration.
@NullMarked
package io.millrace.broker.access;

import org.jspecify.annotations.NullMarked;
