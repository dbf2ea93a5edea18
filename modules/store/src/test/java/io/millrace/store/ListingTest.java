package io.millrace.store;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.millrace.model.Result;
import io.millrace.model.Task;
import java.util.List;
import org.junit.jupiter.api.Test;

class ListingTest {

    @Test
    void aListingThatRepeatsItselfEnds() {
        var page = new Listing(List.of(new Listing.Entry("a", 1)), true);
        var result = Listing.forEachPage(_ -> Task.of(page), _ -> Task.done());
        assertInstanceOf(Result.Failed.class, result.result().value());
    }
}
