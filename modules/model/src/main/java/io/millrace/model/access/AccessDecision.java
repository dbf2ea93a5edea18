package io.millrace.model.access;

/// Whether a client may do something, and why.
public sealed interface AccessDecision {

    boolean isAllowed();

    /// Whether an ACL denies it, which counts more than every right.
    default boolean isDenial() {
        return this instanceof ByAcl && !isAllowed();
    }

    /// The user is in `super.users`.
    record SuperUser() implements AccessDecision {

        @Override
        public boolean isAllowed() {
            return true;
        }
    }

    /// The ACL that decides: one that denies the operation if there is any, else one that allows it.
    record ByAcl(Acl acl) implements AccessDecision {

        @Override
        public boolean isAllowed() {
            return acl.isAllowing();
        }
    }

    /// There are ACLs for the resource, but none for this client and operation.
    record NoMatchingAcl() implements AccessDecision {

        @Override
        public boolean isAllowed() {
            return false;
        }
    }

    /// There are no ACLs for the resource at all, so `allow.everyone.if.no.acl.found` decides.
    record NoAclForResource(boolean isAllowed) implements AccessDecision {}

    /// The resource has data of other resources, and the rights for those decide.
    ///
    /// @param reason for people
    record Derived(boolean isAllowed, String reason) implements AccessDecision {}
}
