/// # metadata.rights: rights for topics that have the data of others
///
/// Dead-letter topics, views and internal topics have records of other resources. [EffectiveRights] derives who
/// may use them from the rights for those resources, each time that it is asked. [RedriveRights] decides whether
/// dead letters may go where their headers say.
///
/// - **Responsible for** the rules of "Copies of records" in docs/reference/security.md.
/// - **Not responsible for** what ACLs allow ([io.millrace.model.access]), and which rights a request needs.
/// - **Used by** `request` and `broker`.
/// - **Thread** everything is a pure function of an image.
@NullMarked
package io.millrace.metadata.rights;

import org.jspecify.annotations.NullMarked;
