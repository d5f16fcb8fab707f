package dev.concordat.coordinator.log.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

class DurableAppendsTest {

    private final DurableAppends appends = new DurableAppends(Duration.ofMillis(10));
    private final ScriptedFollower follower = new ScriptedFollower();

    @Test
    void appendCompletesWhenItsEntriesAreFlushed() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> response = appends.append(follower, entries(5, 2));
        assertThat(response).isNotDone();

        follower.flushed.add(6L);
        follower.respondToNext(AppendResult.SUCCESS, 6);

        assertThat(response.join().getMatchIndex()).isEqualTo(6);
    }

    @Test
    void aRepeatedAppendWaitsForTheFirst() throws IOException {
        DurableAppends appends = new DurableAppends(Duration.ofMinutes(1));
        CompletableFuture<AppendEntriesReplyProto> first = appends.append(follower, entries(5, 2));
        CompletableFuture<AppendEntriesReplyProto> repeated = appends.append(follower, entries(5, 2));
        CompletableFuture<AppendEntriesReplyProto> firstOfLog = follower.pending.remove();
        follower.respondToNext(AppendResult.SUCCESS, 6);
        assertThat(repeated).as("answered by the log, unflushed").isNotDone();

        follower.flushed.add(6L);
        firstOfLog.complete(reply(AppendResult.SUCCESS, 6));

        assertThat(first.join().getMatchIndex()).isEqualTo(6);
        assertThat(repeated.join().getMatchIndex()).isEqualTo(6);
    }

    @Test
    void appendDoesNotWaitForLaterAppends() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> first = appends.append(follower, entries(5, 2));
        CompletableFuture<AppendEntriesReplyProto> next = appends.append(follower, entries(7, 1));

        follower.flushed.add(6L);
        follower.respondToNext(AppendResult.SUCCESS, 6);

        assertThat(first.join().getMatchIndex()).isEqualTo(6);
        assertThat(next).isNotDone();
    }

    @Test
    void doesNotAcknowledgeEntriesThatAreNotDurable() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> response = appends.append(follower, entries(5, 1));

        follower.respondToNext(AppendResult.SUCCESS, 5);

        assertThatThrownBy(response::join).hasMessageContaining("cannot be acknowledged");
    }

    @Test
    void entriesOfATermThatAVoteHasEndedAreNotAcknowledged() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> response = appends.append(follower, entries(5, 1));

        follower.flushed.add(5L);
        follower.term = 2;
        follower.respondToNext(AppendResult.SUCCESS, 5);

        assertThatThrownBy(response::join).hasMessageContaining("cannot be acknowledged");
    }

    @Test
    void replyFailsIfAnEarlierWriteTakesTooLong() throws IOException {
        var unused = appends.append(follower, entries(5, 1));
        follower.pending.remove();
        follower.flushed.add(6L);
        CompletableFuture<AppendEntriesReplyProto> waiting = appends.append(follower, entries(6, 1));

        follower.respondToNext(AppendResult.SUCCESS, 6);

        assertThatThrownBy(waiting::join).hasRootCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void snapshotIsRejectedWhileAnAppendIsInFlight() throws IOException {
        var unused = appends.append(follower, entries(5, 1));
        assertThatThrownBy(() -> appends.runExclusively(() -> "installed")).hasMessageContaining("reached the disk");

        follower.respondToNext(AppendResult.SUCCESS, 5);

        assertThat(appends.runExclusively(() -> "installed")).isEqualTo("installed");
    }

    @Test
    void countsOnlyTheFailuresOfARunningMember() throws IOException {
        for (Exception failure : List.of(
                new GroupMismatchException("another cluster"),
                new ServerNotReadyException("starting"),
                new IOException("no disk"))) {
            var unused = appends.append(follower, entries(5, 1));
            follower.pending.remove().completeExceptionally(new CompletionException(failure));
        }

        assertThat(appends.failures()).isEqualTo(1);
    }

    @Test
    void newLeaderWaitsOnlyForAppendsFromBeforeItsElection() throws IOException {
        assertThat(appends.whenFinished()).isCompleted();
        CompletableFuture<AppendEntriesReplyProto> earlier = appends.append(follower, entries(5, 1));
        follower.term = 2;
        CompletableFuture<Void> finished = appends.whenFinished();
        var unused = appends.append(follower, entries(6, 1));
        assertThat(finished).isNotDone();

        follower.respondToNext(AppendResult.SUCCESS, 5);

        assertThat(earlier).isCompletedExceptionally();
        assertThat(finished).isCompleted();
    }

    @Test
    void refusalsAndHeartbeatsPass() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> heartbeat = appends.append(follower, entries(0, 0));
        CompletableFuture<AppendEntriesReplyProto> refused = appends.append(follower, entries(5, 1));
        follower.respondToNext(AppendResult.SUCCESS, -1);
        follower.respondToNext(AppendResult.INCONSISTENCY, -1);

        assertThat(heartbeat.join().getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(refused.join().getResult()).isEqualTo(AppendResult.INCONSISTENCY);
    }

    @Test
    void anAppendThatFailedIsNotWaitedFor() throws IOException {
        follower.broken = true;
        assertThatThrownBy(() -> appends.append(follower, entries(5, 1))).isInstanceOf(IOException.class);
        follower.broken = false;
        CompletableFuture<AppendEntriesReplyProto> failed = appends.append(follower, entries(5, 1));
        follower.pending.remove().completeExceptionally(new IOException("no disk"));
        assertThat(failed).isCompletedExceptionally();

        CompletableFuture<AppendEntriesReplyProto> response = appends.append(follower, entries(5, 1));
        follower.flushed.add(5L);
        follower.respondToNext(AppendResult.SUCCESS, 5);

        assertThat(response.join().getMatchIndex()).isEqualTo(5);
    }

    private static AppendEntriesRequestProto entries(long first, int count) {
        return AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(1)
                .addAllEntries(LongStream.range(first, first + count)
                        .mapToObj(index -> LogEntryProto.newBuilder()
                                .setTerm(1)
                                .setIndex(index)
                                .build())
                        .toList())
                .build();
    }

    private static AppendEntriesReplyProto reply(AppendResult result, long match) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(result)
                .setMatchIndex(match)
                .build();
    }

    private static final class ScriptedFollower implements DurableAppends.Follower {
        final Queue<CompletableFuture<AppendEntriesReplyProto>> pending = new ArrayDeque<>();
        final TreeSet<Long> flushed = new TreeSet<>();
        boolean broken;
        long term = 1;

        @Override
        public long term() {
            return term;
        }

        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
            if (broken) {
                throw new IOException("not ready");
            }
            CompletableFuture<AppendEntriesReplyProto> response = new CompletableFuture<>();
            pending.add(response);
            return response;
        }

        @Override
        public boolean hasFlushed(TermIndex entry) {
            return entry.getTerm() == 1 && flushed.contains(entry.getIndex());
        }

        void respondToNext(AppendResult result, long match) {
            pending.remove().complete(reply(result, match));
        }
    }
}
