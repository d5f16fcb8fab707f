package dev.concordat.coordinator.log.raft;

import dev.concordat.coordinator.log.Replica;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The components that every entry passes through on this node, regardless of its origin.
 *
 * @param threads runs the tasks that wait for an entry
 */
record Passage(LocalAppends local, JointAppends joint, Forwarders forwarders, ExecutorService threads) {

    static Passage of(RaftOptions options, long incarnation, Replica replica) {
        ExecutorService threads = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("log-", 0).factory());
        Forwarders forwarders = new Forwarders(System::nanoTime);
        JointAppends joint = new JointAppends(
                () -> replica.applied().state().nodes().level(),
                forwarders::hasWork,
                options.timing().patience(),
                threads);
        return new Passage(new LocalAppends(options.node(), incarnation), joint, forwarders, threads);
    }
}
