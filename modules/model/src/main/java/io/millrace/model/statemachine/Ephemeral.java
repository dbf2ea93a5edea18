package io.millrace.model.statemachine;

/// Marks a record that is applied to the state in memory but not written to the log. A restart loses its effect.
public interface Ephemeral {}
