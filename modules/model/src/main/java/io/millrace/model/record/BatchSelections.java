package io.millrace.model.record;

import io.millrace.model.filter.HeaderFilter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What several filters select of one batch.
///
/// @param filters    the filters
/// @param selections for each of the filters
public record BatchSelections(List<HeaderFilter> filters, List<Selection> selections) {

    /// Without filters.
    public static final BatchSelections NONE = new BatchSelections(List.of(), List.of());

    /// Null if `filter` is not one of the filters.
    public @Nullable Selection of(HeaderFilter filter) {
        int index = filters.indexOf(filter);
        return index < 0 ? null : selections.get(index);
    }
}
