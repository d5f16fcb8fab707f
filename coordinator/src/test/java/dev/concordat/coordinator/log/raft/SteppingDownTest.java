package dev.concordat.coordinator.log.raft;

import static dev.concordat.coordinator.log.raft.InProcessCluster.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.LeaderControl;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a leader that is deposed while its appenders get no CPU time. */
@SequentialClusterTests
@Tag("slow")
class SteppingDownTest {

    private final Set<Thread> held = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    @Test
    void leaderDoesNotWaitForItsAppendersAndTheyBuildNoFurtherRequest(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            cluster.startAll();
            RaftServer.Division leader = cluster.division(cluster.leader());
            long term = leader.getInfo().getCurrentTerm();
            List<LogAppender> appenders = LeaderControl.appenders(leader);
            try {
                holdAppenders(leader);

                await().atMost(TIMEOUT).until(() -> leader.getInfo().getCurrentTerm() > term);

                assertThat(appenders).hasSize(2).allSatisfy(appender -> {
                    // Ratis waits for this future while it holds the server's lock.
                    assertThat(appender.stopAsync()).isDone();
                    assertThat(appender.newAppendEntriesRequest(0, true)).isNull();
                });
            } finally {
                CodeInjectionForTesting.remove(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST);
                released.complete(null);
            }
            await().atMost(TIMEOUT).until(() -> held.stream().noneMatch(Thread::isAlive));
            assertThat(cluster.halts).isEmpty();
        }
    }

    /** The appender is stopped where Ratis checks the term and then reads the commit index. */
    @Test
    void appenderDropsTheRequestThatItWasBuildingWhenItStopped(@TempDir Path directory) throws Exception {
        try (InProcessCluster cluster = new InProcessCluster(directory, 3)) {
            cluster.startAll();
            RaftServer.Division leader = cluster.division(cluster.leader());
            LogAppender running = LeaderControl.appenders(leader).getFirst();
            LeaderState state = mock(LeaderState.class, delegatesTo(running.getLeaderState()));
            LogAppender appender = new EagerCommitAppender(
                    leader,
                    state,
                    running.getFollower(),
                    new ForwardingTracker(System::nanoTime),
                    CompletableFuture.completedFuture(null));
            assertThat(appender.newAppendEntriesRequest(0, true)).isNotNull();

            doAnswer(call -> {
                        var unused = appender.stopAsync();
                        return delegatesTo(running.getLeaderState()).answer(call);
                    })
                    .when(state)
                    .newAppendEntriesRequestProto(any(), any(), any(), anyLong());

            assertThat(appender.newAppendEntriesRequest(1, true)).isNull();
        }
    }

    private void holdAppenders(RaftServer.Division leader) {
        CodeInjectionForTesting.put(GrpcServicesImpl.GRPC_SEND_SERVER_REQUEST, (local, remote, arguments) -> {
            if (Thread.currentThread().getName().startsWith(leader.getMemberId() + "->")) {
                held.add(Thread.currentThread());
                released.join();
            }
            return true;
        });
        await().until(() -> held.size() == 2);
    }
}
