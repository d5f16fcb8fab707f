package dev.concordat.participant.internal.jdbc.mysql;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The lock waits between the transactions of one server, by InnoDB's transaction ids.
 *
 * @param sessions the session of each transaction; zero for a prepared one
 * @param blockers the transactions that each waiting one is behind, including its neighbours in a queue
 */
record InnoDbWaitGraph(Map<String, Long> sessions, Map<String, List<String>> blockers) {

    /** Returns the sessions at the heads of a transaction's wait chains. A prepared transaction cannot be identified. */
    List<Long> blockingSessions(String waiter) {
        Set<String> reached = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>(List.of(waiter));
        while (!pending.isEmpty()) {
            for (String blocker : blockers.getOrDefault(pending.remove(), List.of())) {
                if (reached.add(blocker)) {
                    pending.add(blocker);
                }
            }
        }
        return reached.stream()
                .filter(transaction -> !blockers.containsKey(transaction))
                .map(transaction -> sessions.getOrDefault(transaction, 0L))
                .filter(session -> session != 0)
                .toList();
    }
}
