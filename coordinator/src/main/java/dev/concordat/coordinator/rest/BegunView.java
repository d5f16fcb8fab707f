package dev.concordat.coordinator.rest;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.concordat.protocol.TransactionView;
import io.swagger.v3.oas.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** The response to a begin, the only one that shows the ticket. */
record BegunView(
        @JsonUnwrapped TransactionView view,

        @Schema(
                description =
                        "The value for the header Concordat-Transaction of each call. Keep it secret. It is absent"
                                + " while a node of the cluster runs a version before 0.8")
        @Nullable
        String context) {

    /** Omits the context. */
    @Override
    public String toString() {
        return "BegunView[" + view + "]";
    }
}
