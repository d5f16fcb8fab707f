package dev.concordat.verification.benchmark.app;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.time.Duration;

/** Callers that each start a transaction as soon as their previous one has returned. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
public sealed interface Load {

    int MAX_CALLERS = 32;

    /** The accounts per database: enough that two callers rarely update the same one. */
    int ACCOUNTS = 10_000;

    int callers();

    /** Returns the load that runs the same code most often, and so warms it up fastest. */
    Load busiest();

    /** Each caller alternates between New-Order and Payment. The callers are spread evenly over the warehouses. */
    record Orders(int callers, int warehouses) implements Load {

        @Override
        public Load busiest() {
            return new Orders(MAX_CALLERS, MAX_CALLERS);
        }
    }

    /**
     * Transfers between random accounts.
     *
     * @param count the transfers in a transaction, each of which updates one row in both databases
     * @param pause how long the method then waits before it returns
     */
    record Transfer(int callers, Flow flow, int count, Duration pause) implements Load {

        public Transfer(int callers, Flow flow) {
            this(callers, flow, 1, Duration.ZERO);
        }

        @Override
        public Load busiest() {
            return new Transfer(MAX_CALLERS, flow);
        }
    }

    /** How a transfer reaches its databases. */
    enum Flow {
        /** Writes to both databases itself. */
        LOCAL,
        /** Calls two services. */
        REMOTE,
        /** As REMOTE, but Concordat uses early prepare. */
        EARLY_PREPARE,
        /** As REMOTE, but Concordat's caller begins and commits with plain REST requests. */
        REST
    }
}
