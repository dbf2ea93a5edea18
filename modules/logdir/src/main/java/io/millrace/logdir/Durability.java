package io.millrace.logdir;

/// When a record counts as durable: the values of the topic setting `durability`.
public enum Durability {

    /// When it is in the page cache: it survives the end of the process, but not a power failure.
    PAGE_CACHE("page-cache"),

    /// When it is on the disk.
    FSYNC("fsync");

    private final String setting;

    Durability(String setting) {
        this.setting = setting;
    }

    /// @throws IllegalArgumentException when the setting has no such value
    public static Durability of(String setting) {
        for (var durability : values()) {
            if (durability.setting.equals(setting)) return durability;
        }
        throw new IllegalArgumentException("durability '" + setting + "' is neither page-cache nor fsync");
    }
}
