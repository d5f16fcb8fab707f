package dev.concordat.coordinator.rest;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.concordat.protocol.TransactionView;
import io.swagger.v3.oas.annotations.media.Schema;

/** The response to a begin, the only one that shows the ticket. */
record BegunView(
        @JsonUnwrapped TransactionView view,

        @Schema(description = "The value for the header Concordat-Transaction of each call. Keep it secret.")
        String context) {

    /** Omits the context. */
    @Override
    public String toString() {
        return "BegunView[" + view + "]";
    }
}
