package io.millrace.config;

import java.util.List;

/// The settings that make a new topic a view: another topic as seen through a filter. They cannot be changed
/// later, and no other topic has them.
public final class ViewSettings {

    public static final ConfigKey<String> SOURCE =
            ConfigKey.ofString("view.source", "").doc("The topic whose records the view shows.");

    public static final ConfigKey<String> FILTER =
            ConfigKey.ofString("view.filter", "").doc("A condition on the headers of the records that the view shows.");

    /// Every setting of this class.
    public static final List<ConfigKey<?>> ALL = List.of(SOURCE, FILTER);

    private ViewSettings() {}
}
