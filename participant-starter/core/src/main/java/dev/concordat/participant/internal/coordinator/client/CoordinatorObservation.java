package dev.concordat.participant.internal.coordinator.client;

import io.micrometer.common.docs.KeyName;
import io.micrometer.observation.docs.ObservationDocumentation;

/**
 * The Micrometer observations that this service records for its exchanges with the coordinators. {@code
 * docs/reference/metrics.md} is generated from them.
 */
public enum CoordinatorObservation implements ObservationDocumentation {
    /** Requesting a decision. */
    DECISION("Requesting a decision from the coordinators, including"
            + " retries; with tracing, the coordinators join the trace") {
        @Override
        public String getName() {
            return "concordat.decision";
        }

        @Override
        public String getContextualName() {
            return "concordat decision";
        }

        @Override
        public KeyName[] getLowCardinalityKeyNames() {
            return Key.values();
        }
    },

    /** Executing a polled order. */
    ORDER("Executing a batch of branches that a poll returned; with tracing it joins the trace of one of them") {
        @Override
        public String getName() {
            return "concordat.order";
        }

        @Override
        public String getContextualName() {
            return "concordat order";
        }

        @Override
        public KeyName[] getLowCardinalityKeyNames() {
            return OrderKey.values();
        }
    };

    private final String description;

    CoordinatorObservation(String description) {
        this.description = description;
    }

    public String description() {
        return description;
    }

    /** The low-cardinality keys of {@link #ORDER}. */
    public enum OrderKey implements KeyName {
        /** {@code prepare}, {@code commit} or {@code abort}. */
        ACTION;

        @Override
        public String asString() {
            return "action";
        }
    }

    /** The low-cardinality keys of {@link #DECISION}. */
    public enum Key implements KeyName {
        /** The requested decision: {@code commit} or {@code abort}. */
        REQUEST("asked"),
        /** {@code committed}, {@code aborted}, {@code nothing-decided} or {@code unknown}. */
        RESPONSE("answer");

        private final String key;

        Key(String key) {
            this.key = key;
        }

        @Override
        public String asString() {
            return key;
        }
    }
}
