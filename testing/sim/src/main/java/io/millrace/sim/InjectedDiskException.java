package io.millrace.sim;

import java.io.IOException;

/// An operation of a [SimDisk] failed because of a [SimDiskFault].
public final class InjectedDiskException extends IOException {

    private static final long serialVersionUID = 1;

    InjectedDiskException(String message) {
        super(message);
    }
}
