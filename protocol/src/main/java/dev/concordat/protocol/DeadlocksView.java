package dev.concordat.protocol;

import java.util.List;

/** Wire record: deadlocks, newest first. In the response to a report of waits, those whose victim waits there. */
public record DeadlocksView(List<DeadlockView> items) {}
