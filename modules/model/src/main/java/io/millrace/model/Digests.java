package io.millrace.model;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// The hash functions that every JDK has. Each call returns a new instance, for one thread.
public final class Digests {

    private Digests() {}

    public static MessageDigest sha256() {
        return named("SHA-256");
    }

    public static MessageDigest md5() {
        return named("MD5");
    }

    private static MessageDigest named(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has " + algorithm, e);
        }
    }
}
