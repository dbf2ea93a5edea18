package io.millrace.http.flow;

import java.util.function.IntToDoubleFunction;

/// The samples of a topic or a group in the whole cluster. Each function takes the age of a sample, and returns
/// NaN if the value is not known.
///
/// @param in      the records that were written in a second
/// @param out     the records that groups have finished in a second
/// @param backlog the records that wait; of a topic, for the group that is furthest behind
public record Flow(IntToDoubleFunction in, IntToDoubleFunction out, IntToDoubleFunction backlog) {}
