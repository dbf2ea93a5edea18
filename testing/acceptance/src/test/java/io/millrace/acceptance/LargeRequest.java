package io.millrace.acceptance;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import org.apache.kafka.common.protocol.ApiKeys;

/// A request in which one list or string can have any size.
///
/// @param name    the API or operation, the path of the field, and how it is filled
/// @param maxSize what the format allows
/// @param body    by the size
record LargeRequest(String name, ApiKeys api, short version, Effect effect, int maxSize, IntFunction<ByteBuffer> body) {

    /// What a request may do to the [LargeState], in the order in which requests are sent.
    enum Effect {
        READS,
        ADDS,

        /// A private operation may fence topics, or start a job.
        RECONFIGURES,

        DELETES
    }

    /// What the elements of a large list are.
    enum Elements {
        /// What the node has, each once, and then what it does not have.
        DISTINCT,

        /// The largest thing that the node has, again and again.
        REPEATED,

        UNKNOWN,

        /// Unknown, with the longest names.
        LONG;

        /// The number of the thing that the element at `index` names. [LargeState] has the numbers from 0 on.
        int number(int index) {
            return switch (this) {
                case DISTINCT -> index;
                case REPEATED -> 0;
                case UNKNOWN, LONG -> 1_000_000 + index;
            };
        }
    }

    /// The longest string of Kafka's protocol.
    static final int MAX_STRING_BYTES = Short.MAX_VALUE;

    /// No list can have more elements, whatever the heap.
    static final int MAX_ELEMENTS = 2_000_000;

    /// A name that begins with `start`, and is as long as a string can be.
    static String longest(String start) {
        return start + "x".repeat(MAX_STRING_BYTES - start.length());
    }

    @Override
    public String toString() {
        return name;
    }
}
