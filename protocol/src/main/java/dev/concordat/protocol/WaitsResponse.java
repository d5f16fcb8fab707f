package dev.concordat.protocol;

import java.util.List;

/**
 * Wire record: the response to a report of waits.
 *
 * @param aborted the victims that have a wait or a hold in the report; the instance cancels their statements, and rolls
 *     back their open branches
 * @param deadlocks the deadlock of each victim
 * @param receipt names the moment of this response, for the {@code after} of the next report
 */
public record WaitsResponse(List<String> aborted, List<DeadlockView> deadlocks, String receipt) {}
