package dev.concordat.verification.soak;

import java.util.Map;

/** Operations on a group of features, and the audit of their effects. Thread-safe. */
interface Workload {

    /** Returns the operations by name. A single attempt may fail. */
    Map<String, Scheduler.Task> operations();

    /** Asserts that the effects match the responses. It is repeated until the last transactions have finished. */
    void audit() throws Exception;
}
