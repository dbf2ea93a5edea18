package io.millrace.net;

/// An exception that tests throw on purpose; without a stack trace, to keep their log short.
@SuppressWarnings("serial")
final class ExpectedException extends RuntimeException {

    ExpectedException() {
        super("planned by the test", null, false, false);
    }
}
