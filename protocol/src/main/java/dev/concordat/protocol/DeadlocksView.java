package dev.concordat.protocol;

import java.util.List;

/** Wire record: deadlocks, newest first. */
public record DeadlocksView(List<DeadlockView> items) {}
