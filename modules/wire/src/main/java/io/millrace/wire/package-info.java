/// # wire: Kafka's wire format
///
/// Parses frames to kafka-clients' generated request classes, and serialises generated response classes. Record
/// data in responses can be a reference to a file ([ZeroCopyRecords]), so that it is sent without copying.
///
/// - **Responsible for** Kafka's messages, headers, versions and compression codecs.
/// - **Not responsible for** sockets, files, or the meaning of requests.
/// - **Used by** the modules that handle or send Kafka requests.
/// - **Thread** any thread; everything is stateless or immutable.
///
/// The package `record` reads and rewrites batches, and `library` lets its codecs load their native libraries.
/// [BuildInfo] has the version and the commit of this program, for nodes and the command line. [PrivateTag] lists
/// what Millrace adds to Kafka's messages, and the package `operation` declares the tags that are whole
/// operations.
///
/// Read [Request] first, then [ResponseWriter]. The generated classes are internal to kafka-clients. Its version
/// is therefore pinned, and `ModuleRules` lists the modules that may use them.
@NullMarked
package io.millrace.wire;

import org.jspecify.annotations.NullMarked;
